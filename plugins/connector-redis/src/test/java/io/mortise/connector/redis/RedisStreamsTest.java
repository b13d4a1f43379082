// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.redis.source.RedisStreams;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.Protocol.Command;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Streams by plain positions. */
@Tag("system")
class RedisStreamsTest extends SourceConnectorTck {
    private static RedisServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new RedisServer();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @Override
    protected SourceConnector connector() {
        return new RedisStreams();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("connection.uri", server.uri(), "redis.streams", "kit");
    }

    @Override
    protected void give(List<Long> numbers) {
        server.askAll(
                Command.XADD,
                numbers.stream()
                        .map(number -> new String[] {"kit", "*", "id", number.toString()})
                        .toList());
    }

    @Override
    protected void away() throws Exception {
        server.kill();
    }

    @Override
    protected void back() throws Exception {
        server.restart();
    }

    /** Otherwise a restart would begin at its latest entry again, and pass over those before. */
    @Test
    void whereAQuietStreamBeginsIsKeptThoughAnotherIsBusy() throws Exception {
        var settings =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis.streams",
                        "busy,quiet",
                        "startup.mode",
                        "latest");
        try (var harness = new SourceHarness(connector(), "two", settings);
                SourceRun run = harness.task()) {
            run.start();
            server.askAll(Command.XADD, List.<String[]>of(new String[] {"busy", "*", "id", "1"}));
            run.commit(run.poll());
            assertThat(harness.positions()).containsEntry("quiet", "0-0");
        }
    }

    @ParameterizedTest
    @CsvSource({"'',--set trimmed=1-0", "g,XGROUP SETID trimmedg g 1-0"})
    void trimmedUnreadEntriesStopTheSource(String group, String remedy) throws Exception {
        String stream = "trimmed" + group;
        try (var harness = harness(stream, group, "none")) {
            add(stream, 1, 1);
            read(harness, 1);
            add(stream, 2, 5);
            server.ask(Command.XTRIM, stream, "MAXLEN", "2");

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> read(harness, 2))
                        .hasMessageContaining("2 entries of stream " + stream)
                        .hasMessageContaining(remedy);
            }
            assertThat(harness.records()).hasSize(1);
            if (!group.isEmpty()) {
                server.ask(Command.XGROUP, "SETID", stream, group, "1-0");
                assertThat(read(harness, 3)).containsExactly("1", "4", "5");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "g"})
    void aToleratedGapIsPassed(String group) throws Exception {
        String stream = "tolerated" + group;
        try (var harness = harness(stream, group, "all")) {
            add(stream, 1, 1);
            read(harness, 1);
            add(stream, 2, 5);
            server.ask(Command.XTRIM, stream, "MAXLEN", "2");

            assertThat(read(harness, 3)).containsExactly("1", "4", "5");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "g"})
    void entriesThatWereReadOrPrecedeTheStartAreNoGap(String group) throws Exception {
        String stream = "capped" + group;
        try (var harness = harness(stream, group, "none")) {
            add(stream, 1, 4);
            server.ask(Command.XTRIM, stream, "MAXLEN", "2");
            read(harness, 2);
            add(stream, 5, 6);
            server.ask(Command.XTRIM, stream, "MAXLEN", "2");
            read(harness, 4);
            server.ask(Command.XDEL, stream, "6-0");
            add(stream, 7, 7);

            assertThat(read(harness, 5)).containsExactly("3", "4", "5", "6", "7");
        }
    }

    private SourceHarness harness(String stream, String group, String tolerance) {
        var settings =
                new HashMap<>(
                        Map.of(
                                "connection.uri",
                                server.uri(),
                                "redis.streams",
                                stream,
                                "errors.tolerance",
                                tolerance));
        if (!group.isEmpty()) {
            settings.put("redis.group", group);
        }
        return new SourceHarness(connector(), stream, settings);
    }

    private static void add(String stream, int first, int last) {
        for (int i = first; i <= last; i++) {
            server.ask(Command.XADD, stream, i + "-0", "value", Integer.toString(i));
        }
    }

    private static List<String> read(SourceHarness harness, int count) throws Exception {
        try (SourceRun run = harness.task()) {
            run.bring(records -> records.size() >= count);
        }
        return harness.records().stream().map(it -> new String(it.value(), UTF_8)).toList();
    }
}
