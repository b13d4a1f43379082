// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.MosquittoServer;
import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Ping;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.protocol.mqtt.codec.Will;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Sends the same random operations to Mortise and to mosquitto, and compares all results in order.
 */
class MosquittoDifferentialTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 150 : 4;
    private static final int STEPS = 80;

    /** They do not overlap: brokers may differ in how many copies they send then. */
    private static final List<String> FILTERS = List.of("a/%d/#", "b/%d/+/x", "b/%d/1/y", "c/%d/#");

    @Test
    void subscribersGetWhatMosquittoGivesThem(@TempDir Path data) throws Exception {
        try (var mosquitto =
                        new MosquittoServer("max_inflight_messages 1000", "set_tcp_nodelay true");
                var mortise = MqttBroker.start(data)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                List<String> expected = new Scenario(mosquitto.port(), seed).run();
                assertThat(expected).anyMatch(it -> it.contains(" got "));
                assertThat(new Scenario(mortise.mqttPort(), seed).run())
                        .as("seed %s", seed)
                        .containsExactlyElementsOf(expected);
            }
        }
    }

    /**
     * Clients take turns. A turn's requests are pipelined, and end with a marker that all wait for.
     */
    private static final class Scenario {
        private final int port;
        private final int seed;
        private final Random random;
        private final List<String> results = new ArrayList<>();
        private final List<Device> devices =
                List.of(
                        new Device("clean", true),
                        new Device("one", false),
                        new Device("two", false));
        private int number;

        Scenario(int port, int seed) {
            this.port = port;
            this.seed = seed;
            this.random = new Random(seed);
        }

        List<String> run() throws IOException {
            for (int i = 0; i < STEPS; i++) {
                Device device = devices.get(random.nextInt(devices.size()));
                boolean leaves = device.online && random.nextInt(5) == 0;
                if (!device.online) {
                    device.connect();
                }
                device.sendRequests();
                String marker = leaves ? device.will : device.publish(markerTopic(), 1, false);
                if (leaves) {
                    device.drop();
                }
                for (Device each : devices) {
                    each.readUntil(marker);
                }
            }
            for (Device each : devices) {
                each.client.close();
            }
            return results;
        }

        private String markerTopic() {
            return "marker/" + seed;
        }

        private final class Device {
            final String name;
            final boolean clean;
            final List<String> received = new ArrayList<>();
            final List<String> retained = new ArrayList<>();
            final List<Integer> acknowledged = new ArrayList<>();
            final Set<String> markers = new HashSet<>();
            CodecClient client;
            String will = "";
            boolean online;
            int unanswered;

            Device(String name, boolean clean) {
                this.name = name;
                this.clean = clean;
            }

            void connect() throws IOException {
                client = CodecClient.connect(port);
                will = "will" + ++number;
                client.send(
                        new Connect(
                                ProtocolVersion.V3_1_1,
                                clean,
                                0,
                                name + seed,
                                Properties.EMPTY,
                                new Will(
                                        markerTopic(),
                                        1,
                                        false,
                                        will.getBytes(UTF_8),
                                        Properties.EMPTY),
                                null,
                                null));
                results.add(name + " resumed " + ((ConnAck) client.receive()).sessionPresent());
                online = true;
                subscribe(markerTopic(), 1);
                readUntil(publish(markerTopic(), 1, false));
            }

            /** Ends the connection without DISCONNECT, with nothing in flight. */
            void drop() throws IOException {
                readUntil(publish(markerTopic(), 1, false));
                unanswered++;
                client.send(Ping.REQUEST);
                readAnswers();
                client.close();
                online = false;
            }

            void sendRequests() throws IOException {
                publishSome();
                String filter = FILTERS.get(random.nextInt(FILTERS.size())).formatted(seed);
                if (random.nextInt(4) == 0) {
                    unanswered++;
                    client.send(new Unsubscribe(++number, Properties.EMPTY, List.of(filter)));
                } else {
                    subscribe(filter, random.nextInt(3));
                }
                publishSome();
            }

            private void publishSome() throws IOException {
                for (int i = random.nextInt(10); i > 0; i--) {
                    String topic =
                            "%c/%d/%d/%c"
                                    .formatted(
                                            'a' + random.nextInt(3),
                                            seed,
                                            random.nextInt(3),
                                            'x' + random.nextInt(2));
                    publish(topic, random.nextInt(9) / 4, random.nextInt(6) == 0);
                }
            }

            private void subscribe(String filter, int qos) throws IOException {
                unanswered++;
                client.send(
                        new Subscribe(
                                ++number,
                                Properties.EMPTY,
                                List.of(new Subscription(filter, qos))));
            }

            String publish(String topic, int qos, boolean retain) throws IOException {
                int id = ++number;
                String payload = retain && random.nextInt(4) == 0 ? "" : "m" + id;
                client.send(
                        Publish.of(
                                topic,
                                qos,
                                false,
                                retain,
                                qos == 0 ? 0 : id,
                                Properties.EMPTY,
                                payload.getBytes(UTF_8)));
                unanswered += Math.min(qos, 1);
                if (qos == 2) {
                    readAnswers(); // Mosquitto forwards the message only at its PUBREL.
                }
                return payload;
            }

            void readUntil(String marker) throws IOException {
                if (!online) {
                    return;
                }
                while (!markers.contains(marker)) {
                    read();
                }
                readAnswers();
                retained.sort(null);
                results.add(
                        name
                                + " got "
                                + received
                                + ", retained "
                                + retained
                                + ", PUBACKs "
                                + acknowledged);
                List.of(received, retained, acknowledged).forEach(List::clear);
            }

            private void readAnswers() throws IOException {
                while (unanswered > 0) {
                    read();
                }
            }

            private void read() throws IOException {
                switch (client.receive()) {
                    case Publish message -> onMessage(message);
                    case Acknowledgement it when it.type() == PacketType.PUBREC ->
                            client.acknowledge(PacketType.PUBREL, it.packetId());
                    case Acknowledgement it -> {
                        unanswered--;
                        if (it.type() == PacketType.PUBREL) {
                            client.acknowledge(PacketType.PUBCOMP, it.packetId());
                        } else {
                            acknowledged.add(it.packetId());
                        }
                    }
                    default -> unanswered--;
                }
            }

            private void onMessage(Publish message) throws IOException {
                String payload = CodecClient.text(message);
                if (message.topic().equals(markerTopic())) {
                    markers.add(payload);
                } else {
                    (message.isRetain() ? retained : received)
                            .add(message.topic() + " " + payload + " QoS " + message.qos());
                }
                if (message.qos() > 0) {
                    unanswered += message.qos() - 1;
                    client.acknowledge(
                            message.qos() == 1 ? PacketType.PUBACK : PacketType.PUBREC,
                            message.packetId());
                }
            }
        }
    }
}
