// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** A bridge in both directions between the broker and mosquitto. */
@Tag("system")
class MqttBrokerTest {
    private static final String PLUGIN = "connector-mqtt";

    @TempDir private Path data;

    private static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(it -> it.key() + "=" + it.value()).toList();
    }

    /**
     * Both directions have all messages of a topic and carry none back. The broker and mosquitto
     * are stopped in the middle.
     */
    @Test
    void bridgesBothWaysWithoutALoop() throws Exception {
        try (var server = new Mosquitto()) {
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                broker.topic("plant", 1);
                broker.connector(
                        "in", PLUGIN, "", settings(server, "source", "\"filter\": \"plant/#\","));
                broker.connector("out", PLUGIN, "plant", settings(server, "sink", ""));
                ConnectorBroker.await(
                        () -> {
                            server.publish(List.of("plant/a"), List.of("there"));
                            return broker.status("in").path("written").asInt() > 0;
                        },
                        () -> "nothing comes");
                broker.publish("plant/b", "here");
                ConnectorBroker.await(
                        () -> broker.status("out").path("written").asInt() >= 2,
                        () -> "nothing goes");
            }
            server.publish(List.of("plant/c"), List.of("while away"));
            server.stop();
            server.restart();
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                ConnectorBroker.await(
                        () -> values(broker.read("plant", 3)).contains("c=while away"),
                        () -> "what came meanwhile is lost");
                broker.publish("plant/end", "end");
                ConnectorBroker.await(
                        () -> values(broker.read("plant", 4)).contains("end=end"), () -> "no end");
                List<String> all = values(broker.read("plant", 4));
                assertThat(all).as("carried back").containsOnlyOnce("b=here", "end=end");
            }
        }
    }

    private static String settings(Mosquitto server, String type, String more) {
        return "{\"type\": \"%s\", %s \"url\": \"%s\"}".formatted(type, more, server.url());
    }

    @Test
    void twoBrokersWithTheSameConnectorBothGetEveryMessage(@TempDir Path one, @TempDir Path two)
            throws Exception {
        try (var remote = new Mosquitto();
                var first = ConnectorBroker.start(one, "connector-mqtt");
                var second = ConnectorBroker.start(two, "connector-mqtt")) {
            for (ConnectorBroker site : List.of(first, second)) {
                site.topic("cmd", 1);
                site.connector(
                        "in",
                        "connector-mqtt",
                        "",
                        "{\"type\": \"source\", \"url\": \"%s\"}".formatted(remote.url()));
                site.awaitState("in", "RUNNING");
            }
            remote.publish(List.of("cmd", "cmd"), List.of("a", "b"));
            for (ConnectorBroker site : List.of(first, second)) {
                assertThat(site.read("cmd", 2))
                        .extracting(it -> it.value())
                        .containsExactly("a", "b");
            }
        }
    }

    @Test
    void aMessageIsRelayedToAnotherBrokerAndBackToAnotherTopic() throws Exception {
        try (var first = new Mosquitto();
                var second = new Mosquitto();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.topic("plant", 1);
            broker.topic("echo", 1);
            broker.connector("in", PLUGIN, "", settings(first, "source", ""));
            broker.connector(
                    "back", PLUGIN, "", settings(second, "source", "\"local.prefix\": \"echo/\","));
            broker.awaitState("in", "RUNNING");
            broker.awaitState("back", "RUNNING");
            broker.connector("out", PLUGIN, "plant", settings(second, "sink", ""));

            first.publish(List.of("plant/a"), List.of("relayed"));

            assertThat(values(broker.read("echo", 1))).containsExactly("plant/a=relayed");
        }
    }
}
