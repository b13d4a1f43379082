// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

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
