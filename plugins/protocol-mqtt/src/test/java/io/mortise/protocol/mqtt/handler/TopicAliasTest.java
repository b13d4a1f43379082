// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import static io.mortise.protocol.mqtt.codec.ProtocolVersion.V5;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Topic Aliases (MQTT 5.0, 3.3.2.3.4). The test settings allow two in each direction. */
class TopicAliasTest {
    @Test
    void clientSetsUsesAndReplacesAliases() {
        try (var client = TestClient.connected(V5)) {
            client.send(
                    publish("a", 1),
                    publish("b", 2),
                    publish("", 1),
                    publish("c", 1),
                    publish("", 1),
                    publish("", 2));
            assertThat(client.session().published)
                    .extracting(it -> it.address().toString())
                    .containsExactly("a", "b", "a", "c", "c", "b");
            assertThat(client.session().published).allMatch(it -> it.headers().isEmpty());
        }
    }

    @Test
    void aliasZeroIsInvalid() {
        assertDisconnected(ReasonCode.TOPIC_ALIAS_INVALID, 0, publish("a", 0));
    }

    @Test
    void unknownAliasIsAProtocolError() {
        assertDisconnected(ReasonCode.PROTOCOL_ERROR, 1, publish("a", 1), publish("", 2));
    }

    @Test
    void totalLengthOfAliasedTopicsIsBounded() {
        String topic = "x".repeat(40_000);
        assertDisconnected(
                ReasonCode.QUOTA_EXCEEDED,
                2,
                publish(topic, 1),
                publish(topic + "y", 1),
                publish(topic, 2));
    }

    @Test
    void deliveriesReuseTheLeastRecentlyUsedAlias() {
        try (var client = accepting(10, 1_000)) {
            assertThat(
                            deliver(
                                    client, "first", "second", "first", "third", "first", "second",
                                    "abc"))
                    .containsExactly(
                            "first 1", "second 2", " 1", "third 2", " 1", "second 2", "abc 0");
        }
    }

    @Test
    void deliveriesKeepToTheMaximumOfTheClient() {
        try (var client = accepting(1, 1_000)) {
            assertThat(deliver(client, "first", "second")).containsExactly("first 1", "second 1");
        }
        try (var client = TestClient.connected(V5)) {
            assertThat(deliver(client, "first", "first")).containsExactly("first 0", "first 0");
        }
    }

    @Test
    void aliasIsNotAssignedByAPacketThatWouldBeTooLarge() {
        String fits = "x".repeat(30);
        try (var client = accepting(2, 40)) {
            assertThat(deliver(client, fits, fits, fits + "too large", "short"))
                    .containsExactly(fits + " 0", fits + " 0", "short 1");
        }
    }

    private static TestClient accepting(int aliases, int packetBytes) {
        var client = new TestClient(V5);
        client.send(
                TestClient.connect(
                        V5,
                        Properties.builder()
                                .number(Property.TOPIC_ALIAS_MAXIMUM, aliases)
                                .number(Property.MAXIMUM_PACKET_SIZE, packetBytes)
                                .build()));
        client.receive(ConnAck.class);
        return client;
    }

    /** Returns the topic name and the alias of each packet that the client receives. */
    private static List<String> deliver(TestClient client, String... topics) {
        for (String topic : topics) {
            FakeDelivery delivery = FakeDelivery.qos(0, 0);
            delivery.address = topic;
            client.broker.receiver().deliver(delivery);
        }
        List<String> received = new ArrayList<>();
        for (var packet : client.receive()) {
            Publish publish = (Publish) packet;
            received.add(
                    publish.topic() + " " + publish.properties().number(Property.TOPIC_ALIAS, 0));
        }
        return received;
    }

    private static void assertDisconnected(ReasonCode reason, int accepted, Publish... packets) {
        try (var client = TestClient.connected(V5)) {
            client.send(packets);
            assertThat(client.receive(Disconnect.class).reason()).isEqualTo(reason);
            assertThat(client.session().published).hasSize(accepted);
        }
    }

    private static Publish publish(String topic, int alias) {
        return TestClient.publish(
                topic, 0, 0, Properties.builder().number(Property.TOPIC_ALIAS, alias).build());
    }
}
