// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The expiry of MQTT messages between two brokers, as from an edge to a cloud and back. */
@Tag("system")
class ExpiryTest {
    private static final String PLUGIN = "connector-kafka";

    @TempDir private Path data;

    @Test
    void theSinkKeepsTheExpiry() throws Exception {
        try (var from = start("from");
                var to = start("to")) {
            assertCrosses(
                    from,
                    to,
                    () ->
                            from.connector(
                                    "c",
                                    PLUGIN,
                                    "valve",
                                    "{\"type\": \"sink\", \"bootstrap.servers\": \"%s\"}"
                                            .formatted(to.bootstrap())));
            assertThat(to.read("valve", 2)).map(it -> it.value()).containsExactly("open", "shut");
        }
    }

    @Test
    void theSourceKeepsTheExpiry() throws Exception {
        try (var from = start("from");
                var to = start("to")) {
            assertCrosses(
                    from,
                    to,
                    () ->
                            to.connector(
                                    "c",
                                    PLUGIN,
                                    "",
                                    "{\"type\": \"source\", \"source.topics\": \"valve\", \"bootstrap.servers\": \"%s\"}"
                                            .formatted(from.bootstrap())));
        }
    }

    @Test
    void aDeadlineHoldsWhateverTheTimestampAndFitsTheInterval() throws Exception {
        long now = System.currentTimeMillis();
        try (var broker = start("only");
                var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                                new StringSerializer(),
                                new StringSerializer())) {
            ConnectorBroker.Action produce =
                    () -> {
                        for (long deadline : new long[] {now - 1, Long.MAX_VALUE - 1}) {
                            var record =
                                    new ProducerRecord<>("valve", 0, now + 600_000, "a", "open");
                            record.headers()
                                    .add(
                                            "__mortise.expires",
                                            Long.toString(deadline).getBytes(UTF_8));
                            producer.send(record).get();
                        }
                    };

            Mqtt5Publish first = broker.receive("valve/#", 1, produce).getFirst();

            assertThat(first.getMessageExpiryInterval()).hasValue(0xFFFF_FFFFL);
        }
    }

    private ConnectorBroker start(String name) throws Exception {
        var broker = ConnectorBroker.start(data.resolve(name), PLUGIN);
        broker.topic("valve", 1);
        return broker;
    }

    private static void assertCrosses(
            ConnectorBroker from, ConnectorBroker to, ConnectorBroker.Action connect)
            throws Exception {
        from.publishExpiring("valve/a", "stale", 1);
        long expiredMillis = System.currentTimeMillis() + 1_000;
        from.publishExpiring("valve/b", "open", 3_600);
        from.publish("valve/c", "shut");
        ConnectorBroker.await(
                () -> System.currentTimeMillis() > expiredMillis, () -> "the clock stands");

        List<Mqtt5Publish> received = to.receive("valve/#", 2, connect);

        assertThat(received)
                .map(it -> new String(it.getPayloadAsBytes(), UTF_8))
                .containsExactly("open", "shut");
        assertThat(received.getFirst().getMessageExpiryInterval().orElseThrow())
                .isBetween(3_000L, 3_600L);
        assertThat(received.getLast().getMessageExpiryInterval()).isEmpty();
    }
}
