// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;

import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Unusual values through a real RabbitMQ. */
@Tag("system")
class AmqpValuesTest {
    @RegisterExtension static final Rabbit RABBIT = new Rabbit();

    @Test
    void awkwardValuesArriveExactly() throws Exception {
        String queue = RABBIT.queue(Map.of());
        RABBIT.run(it -> it.queueBind(queue, "amq.direct", AwkwardValues.TEXT));
        List<byte[]> bodies = AwkwardValues.bodies(Rabbit.MAX_MESSAGE_BYTES);
        try (var sink =
                        new SinkHarness(
                                new AmqpSink(),
                                "values-out",
                                RABBIT.settings("exchange", "amq.direct", "routing.key", "${key}"),
                                "values");
                var source =
                        new SourceHarness(
                                new AmqpSource(), "values-in", RABBIT.settings("queues", queue))) {
            AwkwardValues.assertRoundTrip(
                    sink,
                    source,
                    "values",
                    bodies,
                    new Header("text", AwkwardValues.TEXT.getBytes(UTF_8)),
                    new Header("empty", new byte[0]),
                    new Header("binary", new byte[] {-1, 0}),
                    NullHeaders.of("null", null));
        }
    }

    @Test
    void unsupportedHeadersAreRejectedOrDropped() throws Exception {
        AwkwardValues.assertUnsupported(
                new AmqpSink(),
                RABBIT.settings("queue", RABBIT.queue(Map.of())),
                new Header("twice", new byte[] {65}),
                new Header("twice", new byte[] {66}));
    }

    /**
     * The client library decodes each invalid byte as U+FFFD, so that character stands in for one.
     */
    @Test
    void aPropertyThatIsNotUtf8IsRejectedOrDropped(@TempDir Path data) throws Exception {
        String queue = RABBIT.queue(Map.of());
        RABBIT.run(
                it -> {
                    for (String id : List.of("a", "\ufffd", "b", "\ufffd")) {
                        it.basicPublish(
                                "",
                                queue,
                                new BasicProperties.Builder().correlationId(id).build(),
                                id.getBytes(UTF_8));
                    }
                });
        try (var source =
                        new SourceHarness(
                                new AmqpSource(), "strict", RABBIT.settings("queues", queue));
                var run = source.task()) {
            assertThatThrownBy(() -> run.bring(_ -> false))
                    .hasMessageContaining("'correlation-id' is not UTF-8");
            assertThat(source.records()).hasSize(1);
        }
        try (var broker = ConnectorBroker.start(data, "connector-amqp")) {
            broker.connector(
                    "in",
                    "connector-amqp",
                    "",
                    """
                    {"type": "source", "connection.uri": "%s", "queues": "%s", "errors.tolerance": "all"}
                    """
                            .formatted(RABBIT.server().uri(), queue));
            assertThat(broker.read(queue, 1).getFirst().value()).isEqualTo("b");
            ConnectorBroker.await(
                    () -> broker.status("in").path("rejected").asInt() == 2, () -> "not rejected");
        }
        RABBIT.run(
                it ->
                        it.basicPublish(
                                "",
                                queue,
                                new BasicProperties.Builder().messageId("\ufffd").build(),
                                new byte[0]));
        try (var source =
                        new SourceHarness(
                                new AmqpSource(),
                                "drop",
                                RABBIT.settings("queues", queue, "headers.unsupported", "drop"));
                var run = source.task()) {
            run.bring(records -> records.stream().anyMatch(it -> it.value().length == 0));
            assertThat(source.records().getLast().headers())
                    .extracting(Header::name)
                    .doesNotContain("amqp.message-id");
        }
    }
}
