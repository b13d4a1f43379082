// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Moves clients in stages from a real mosquitto. */
@Tag("system")
class RetainedBridgeTest {
    private static final String PLUGIN = "connector-mqtt";

    @TempDir private Path data;

    @Test
    void retainedMessagesAreCopiedAndFollowInBothDirections() throws Exception {
        try (var old = new Mosquitto()) {
            retain(old.port(), "plant/valve", "open");
            retain(old.port(), "plant/pump", "on");
            retain(old.port(), "plant", "two\nlines");
            retain(old.port(), "hall 1/door", "shut");
            retain(old.port(), "mqtt/plant/valve", "other");
            Map<String, String> expected =
                    Map.of(
                            "plant/valve",
                            "closed",
                            "plant/fan",
                            "slow",
                            "plant",
                            "two\nlines",
                            "hall 1/door",
                            "shut",
                            "mqtt/plant/valve",
                            "other");
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                broker.topic("plant", 4);
                broker.connector("in", PLUGIN, "", settings(old, "source", true));
                broker.connector("out", PLUGIN, "plant", settings(old, "sink", true));
                awaitRetained(broker.mqttPort(), retained(old.port()));

                retain(old.port(), "plant/valve", "closed");
                retain(old.port(), "plant/pump", "");
                old.publish(List.of("plant/valve"), List.of("not retained"));
                broker.publish("plant/fan", "slow", true);
                broker.publish("plant/lamp", "lit", true);
                broker.clearRetained("plant/lamp");
                broker.publish("plant/fan", "not retained");

                broker.read("plant", 10);
                awaitRetained(broker.mqttPort(), expected);
                awaitRetained(old.port(), expected);
            }
            old.stop();
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                assertThat(retained(broker.mqttPort())).isEqualTo(expected);
            }
        }
    }

    @Test
    void theRetainFlagIsKeptByDefault() throws Exception {
        try (var old = new Mosquitto();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            retain(old.port(), "plant/valve", "open");
            broker.publish("plant/fan", "slow", true);
            String settings = "{\"type\": \"%s\", \"url\": \"%s\"}";
            broker.connector("in", PLUGIN, "", settings.formatted("source", old.url()));
            broker.connector("out", PLUGIN, "plant", settings.formatted("sink", old.url()));

            Map<String, String> expected = Map.of("plant/valve", "open", "plant/fan", "slow");
            awaitRetained(broker.mqttPort(), expected);
            awaitRetained(old.port(), expected);
        }
    }

    @Test
    void theExpiryCrossesInBothDirectionsAndExpiredMessagesStayBehind() throws Exception {
        try (var old = new Mosquitto();
                var broker = ConnectorBroker.start(data.resolve("sender"), PLUGIN);
                var receiver = ConnectorBroker.start(data.resolve("receiver"), PLUGIN)) {
            broker.topic("valve", 1);
            broker.publishExpiring("valve/a", "stale", 1);
            broker.publishExpiring("valve/b", "open", 3_600);
            broker.publish("valve/c", "shut", true);
            ConnectorBroker.await(
                    () -> retained(broker.mqttPort()).size() == 2, () -> "nothing expires");

            broker.connector("out", PLUGIN, "valve", settings(old, "sink", true));
            awaitRetained(old.port(), Map.of("valve/b", "open", "valve/c", "shut"));
            receiver.connector(
                    "in",
                    PLUGIN,
                    "",
                    "{\"type\": \"source\", \"url\": \"%s\", \"filter\": \"valve/#\"}"
                            .formatted(old.url()));
            awaitRetained(receiver.mqttPort(), Map.of("valve/b", "open", "valve/c", "shut"));

            Mqtt5Publish open = receiver.receive("valve/b", 1, () -> {}).getFirst();
            assertThat(open.getMessageExpiryInterval().orElseThrow()).isBetween(3_000L, 3_601L);
            assertThat(open.getUserProperties().toString()).doesNotContain("expires");
        }
    }

    @Test
    void noMessageIsRetainedIfTheSettingIsOff() throws Exception {
        try (var old = new Mosquitto();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            retain(old.port(), "plant/valve", "open");
            broker.topic("plant", 1);

            broker.connector("in", PLUGIN, "", settings(old, "source", false));

            assertThat(broker.read("plant", 1).getFirst().value()).isEqualTo("open");
            assertThat(retained(broker.mqttPort())).isEmpty();
        }
    }

    @Test
    void aRenamedRecordReplacesNoRetainedMessageOfAnotherTopic() throws Exception {
        try (var old = new Mosquitto();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.publish("plant/valve", "closed", true);
            retain(old.port(), "other/plant/valve", "open");

            broker.connector(
                    "in",
                    PLUGIN,
                    "mqtt",
                    """
                    {"type": "source", "url": "%s", "retain": true, "transforms": "rename",
                     "transforms.rename.type": "RegexRouter", "transforms.rename.regex": ".*",
                     "transforms.rename.replacement": "mqtt"}
                    """
                            .formatted(old.url()));

            assertThat(broker.awaitState("in", "FAILED").path("lastError").asText())
                    .contains("does not form an MQTT topic that is stored there");
            assertThat(retained(broker.mqttPort())).isEqualTo(Map.of("plant/valve", "closed"));
        }
    }

    private static String settings(Mosquitto server, String type, boolean retain) {
        return """
        {"type": "%s", "url": "%s", "bridge.name": "move", %s}
        """
                .formatted(
                        type,
                        server.url(),
                        retain ? "\"retain\": true, \"tasks.max\": 2" : "\"retain\": false");
    }

    private static Mqtt5BlockingClient connect(int port) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildBlocking();
        client.connect();
        return client;
    }

    private static void retain(int port, String topic, String payload) {
        Mqtt5BlockingClient client = connect(port);
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(payload.getBytes(UTF_8))
                .send();
        client.disconnect();
    }

    private static void awaitRetained(int port, Map<String, String> expected) {
        ConnectorBroker.await(
                () -> retained(port).equals(expected),
                () -> retained(port) + " differs from " + expected);
    }

    /** Returns what a new subscriber gets before a message of its own. */
    private static Map<String, String> retained(int port) {
        Map<String, String> found = new TreeMap<>();
        Mqtt5BlockingClient client = connect(port);
        try (var received = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.subscribeWith().topicFilter("#").qos(MqttQos.AT_LEAST_ONCE).send();
            String end = "end/" + client.getConfig().getClientIdentifier().orElseThrow();
            client.publishWith().topic(end).qos(MqttQos.AT_LEAST_ONCE).send();
            for (Mqtt5Publish next;
                    !(next = received.receive(1, TimeUnit.MINUTES).orElseThrow())
                            .getTopic()
                            .toString()
                            .equals(end); ) {
                if (next.isRetain()) {
                    found.put(
                            next.getTopic().toString(),
                            new String(next.getPayloadAsBytes(), UTF_8));
                }
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        client.disconnect();
        return found;
    }
}
