// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.redis.sink.RedisSink;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.Protocol.Command;

import java.util.Map;

/**
 * Redis refuses single keys: at the check of their type, as it queues a command, or as it runs it.
 */
@Tag("system")
class UnknownErrorTest {
    private static final String LAST_ID = "18446744073709551615-18446744073709551615";

    private final RedisServer server = new RedisServer();

    UnknownErrorTest() throws Exception {
        server.ask(Command.XADD, "exhausted", LAST_ID, "n", "0");
        server.ask(
                Command.ACL,
                "SETUSER",
                "default",
                "resetkeys",
                "~mortise*",
                "~open",
                "~exhausted",
                "%R~readonly");
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"denied", "readonly", "exhausted"})
    void recordIsRejectedWhileOthersAreAccepted(String key) throws Exception {
        try (var harness = harness("all", "open", key, "open");
                var run = harness.task()) {
            run.finish();
            assertThat(run.rejected()).map(it -> it.source().offset()).containsExactly(1L);
            assertThat(server.ask(Command.XLEN, "open")).isEqualTo(2L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"denied", "readonly", "exhausted"})
    void withoutToleranceThePositionStaysAtTheRecord(String key) throws Exception {
        try (var harness = harness("none", "open", key, "open");
                var run = harness.task()) {
            assertThatThrownBy(run::finish)
                    .isInstanceOfAny(RejectedRecordException.class, RefusedException.class);
            run.stop();
            assertThat(run.start()).containsValue(1L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"denied", "readonly"})
    void refusedRecordsWaitForAnotherToCompareWith(String key) throws Exception {
        try (var harness = harness("all", key, key);
                var run = harness.task()) {
            run.start();
            assertThatThrownBy(() -> run.put(10))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContainingAll("NOPERM", "t-0 offset 0");
            run.stop();
            assertThat(run.rejected()).isEmpty();

            harness.append(0, 2, "open", "{\"n\": 1}".getBytes(UTF_8));
            run.finish();
            assertThat(run.rejected()).map(it -> it.source().offset()).containsExactly(0L, 1L);
            assertThat(server.ask(Command.XLEN, "open")).isEqualTo(1L);
        }
    }

    @Test
    void withoutToleranceAnErrorOfAllKeysStopsTheSink() throws Exception {
        try (var harness = harness("none", "denied1", "denied2");
                var run = harness.task()) {
            assertThatThrownBy(run::finish)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("NOPERM");
            assertThat(run.rejected()).isEmpty();
        }
    }

    private SinkHarness harness(String tolerance, String... keys) {
        var settings =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis.key",
                        "${key}",
                        "errors.tolerance",
                        tolerance);
        var harness = new SinkHarness(new RedisSink(), "out", settings, "t");
        for (int i = 0; i < keys.length; i++) {
            harness.append(0, i, keys[i], "{\"n\": 1}".getBytes(UTF_8));
        }
        return harness;
    }
}
