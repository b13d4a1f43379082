// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.net.URI;
import java.util.Map;

/** RabbitMQ closes the channel at some routing keys, with an error that could apply to all. */
@Tag("system")
class UnknownErrorTest {
    @RegisterExtension static final Rabbit RABBIT = new Rabbit();
    private static final String EXCHANGE = "guarded";

    @BeforeAll
    static void restrictRoutingKeys() throws Exception {
        RABBIT.run(it -> it.exchangeDeclare(EXCHANGE, "topic", true));
        String login = URI.create(RABBIT.server().uri()).getUserInfo();
        String user = login == null ? "guest" : login.split(":", -1)[0];
        RABBIT.server().control("set_topic_permissions", user, EXCHANGE, "^open", ".*");
    }

    @Test
    void messageIsRejectedWhileOthersAreAccepted() throws Exception {
        String queue = RABBIT.queue(Map.of());
        RABBIT.run(it -> it.queueBind(queue, EXCHANGE, "#"));
        try (var harness = harness("all", "open1", "closed", "open2", "open3");
                var run = harness.task()) {
            run.finish();
            assertThat(run.rejected()).map(it -> it.source().offset()).containsExactly(1L);
            assertThat(run.rejected().getFirst().why()).contains("ACCESS_REFUSED");
            assertThat(RABBIT.takeBodies(queue)).containsExactly("open1", "open2", "open3");
        }
    }

    @Test
    void withoutToleranceTheSinkFails() throws Exception {
        try (var harness = harness("none", "closed");
                var run = harness.task()) {
            assertThatThrownBy(run::finish).isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void errorOfAllMessagesRejectsNone() throws Exception {
        try (var harness = harness("all", "closed1", "closed2", "closed3");
                var run = harness.task()) {
            for (int attempt = 0; attempt < 5; attempt++) {
                run.start();
                assertThatThrownBy(() -> run.put(3)).isInstanceOf(RetriableException.class);
                run.stop();
            }
            assertThat(run.rejected()).isEmpty();
        }
    }

    private static SinkHarness harness(String tolerance, String... keys) {
        var settings =
                RABBIT.settings(
                        "exchange",
                        EXCHANGE,
                        "routing.key",
                        "${key}",
                        "errors.tolerance",
                        tolerance);
        var harness = new SinkHarness(new AmqpSink(), "out", settings, "t");
        for (int i = 0; i < keys.length; i++) {
            harness.append(0, i, keys[i], keys[i].getBytes(UTF_8));
        }
        return harness;
    }
}
