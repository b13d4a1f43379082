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
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.protocol.mqtt.codec.Will;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Sends the same random operations to Mortise and to mosquitto, and compares all results in order.
 */
@Tag("system")
class MosquittoDifferentialTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 150 : 4;
    private static final int STEPS = 80;

    /** They do not overlap: brokers may differ in how many copies they send then. */
    private static final List<String> FILTERS = List.of("a/%d/#", "b/%d/+/x", "b/%d/1/y", "c/%d/#");

    /**
     * The number of Topic Aliases in each direction. There are more topics, so aliases are reused.
     */
    private static final int ALIASES = 5;

    /** The protocol variant that the clients of a scenario use. */
    enum Dialect {
        V3_1_1(ProtocolVersion.V3_1_1),
        V3_1(ProtocolVersion.V3_1),
        V5_WITH_ALIASES(ProtocolVersion.V5),
        /** All clients but one identify themselves as bridges. */
        BRIDGES(ProtocolVersion.V3_1_1);

        private final ProtocolVersion version;

        Dialect(ProtocolVersion version) {
            this.version = version;
        }
    }

    @ParameterizedTest
    @EnumSource
    void subscribersGetWhatMosquittoGivesThem(Dialect dialect, @TempDir Path data)
            throws Exception {
        try (var mosquitto =
                        new MosquittoServer("max_inflight_messages 1000", "set_tcp_nodelay true");
                var mortise = MqttBroker.start(data)) {
            int seeds = dialect == Dialect.V3_1_1 ? SEEDS : SEEDS / 4;
            for (int seed = 0; seed < seeds; seed++) {
                List<String> expected = new Scenario(mosquitto.port(), dialect, seed).run();
                assertThat(expected).anyMatch(it -> it.contains(" got "));
                assertThat(new Scenario(mortise.mqttPort(), dialect, seed).run())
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
        private final Dialect dialect;
        private final List<Device> devices;
        private int number;

        Scenario(int port, Dialect dialect, int seed) {
            this.port = port;
            this.seed = seed;
            this.random = new Random(seed);
            this.dialect = dialect;
            boolean bridges = dialect == Dialect.BRIDGES;
            this.devices =
                    List.of(
                            new Device("clean", true, bridges),
                            new Device("one", false, bridges),
                            new Device("two", false, false));
        }

        List<String> run() throws IOException {
            for (int i = 0; i < STEPS; i++) {
                Device device = devices.get(random.nextInt(devices.size()));
                boolean leaves = device.online && random.nextInt(5) == 0;
                if (!device.online) {
                    device.connect();
                }
                device.sendRequests();
                String marker = leaves ? device.will : device.mark();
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
            final boolean bridge;
            final Map<Integer, String> sentAliases = new HashMap<>();
            final Map<Long, String> receivedAliases = new HashMap<>();
            final List<String> received = new ArrayList<>();
            final List<String> retained = new ArrayList<>();
            final List<Integer> acknowledged = new ArrayList<>();
            final Set<String> markers = new HashSet<>();
            CodecClient client;
            String will = "";
            boolean online;
            int unanswered;

            Device(String name, boolean clean, boolean bridge) {
                this.name = name;
                this.clean = clean;
                this.bridge = bridge;
            }

            void connect() throws IOException {
                client = CodecClient.connect(dialect.version, port, 8_192, 0);
                sentAliases.clear();
                receivedAliases.clear();
                will = "will" + ++number;
                client.send(
                        new Connect(
                                dialect.version,
                                clean,
                                0,
                                name + seed,
                                Properties.builder()
                                        .number(Property.SESSION_EXPIRY_INTERVAL, clean ? 0 : 3_600)
                                        .number(Property.TOPIC_ALIAS_MAXIMUM, ALIASES)
                                        .build(),
                                new Will(
                                        markerTopic(),
                                        1,
                                        false,
                                        will.getBytes(UTF_8),
                                        Properties.EMPTY),
                                null,
                                null,
                                bridge));
                results.add(name + " resumed " + ((ConnAck) client.receive()).sessionPresent());
                online = true;
                subscribe(markerTopic(), 1);
                readUntil(mark());
            }

            /**
             * Publishes a marker after all earlier messages. A bridge would not receive its own.
             */
            String mark() throws IOException {
                if (!bridge) {
                    return publish(markerTopic(), 1, false);
                }
                String marker = publish("unread/" + seed, 1, false);
                readAnswers();
                try (CodecClient other = CodecClient.connect(port)) {
                    other.open("", true);
                    other.publish(markerTopic(), 1, 1, marker.getBytes(UTF_8));
                    other.receive();
                }
                return marker;
            }

            /** Ends the connection without DISCONNECT, with nothing in flight. */
            void drop() throws IOException {
                readUntil(mark());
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
                Properties properties = Properties.EMPTY;
                boolean known = false;
                if (dialect == Dialect.V5_WITH_ALIASES) {
                    int alias = 1 + Math.floorMod(topic.hashCode(), ALIASES);
                    properties = Properties.builder().number(Property.TOPIC_ALIAS, alias).build();
                    known = topic.equals(sentAliases.put(alias, topic));
                }
                client.send(
                        Publish.of(
                                known ? "" : topic,
                                qos,
                                false,
                                retain,
                                qos == 0 ? 0 : id,
                                properties,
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

            private String topicOf(Publish message) {
                long alias = message.properties().number(Property.TOPIC_ALIAS, 0);
                assertThat(alias).isLessThanOrEqualTo(ALIASES);
                if (message.topicLength() == 0) {
                    return receivedAliases.get(alias);
                }
                receivedAliases.put(alias, message.topic());
                return message.topic();
            }

            private void onMessage(Publish message) throws IOException {
                String payload = CodecClient.text(message);
                String topic = topicOf(message);
                if (topic.equals(markerTopic())) {
                    markers.add(payload);
                } else {
                    (message.isRetain() ? retained : received)
                            .add(topic + " " + payload + " QoS " + message.qos());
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
