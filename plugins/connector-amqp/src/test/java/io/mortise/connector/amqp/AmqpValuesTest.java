// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.AwkwardValues;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Map;

/** Unusual values through a real RabbitMQ. */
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
}
