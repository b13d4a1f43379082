// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;
import static io.mortise.tests.mqtt.Clients.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubRecException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.unsuback.Mqtt5UnsubAckReasonCode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.mqtt.Clients.Inbox;
import io.mortise.tests.mqtt.Clients.Inbox3;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The settings {@code topicRewrite} and {@code autoSubscribe}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TopicRewritingTest {
    private static final byte[] PASSWORD = "secret".getBytes(UTF_8);
    private static final String CONFIG =
            """
            listeners:
              ws: {protocol: mqtt, port: 8084, websocket: true}
            plugins:
              protocol-mqtt:
                topicRewrite: |
                  publish  data/#  ^data/(.+)$  telemetry/${username}/${clientid}/$1
                  all      old/#   ^old/(.+)$   factory/$1
                  all      door    .*           vault/door
                  publish  late/#  ^late/(.+)$  $delayed/1/factory/$1
                autoSubscribe: |
                  commands/${clientid}/#  qos=1 nl=1 rap=1 rh=1
                  vault/${clientid}
            """;
    private static final String USERS =
            """
            users:
              - {name: root, password: secret}
              - {name: device, password: secret}
            rules:
              - {principal: "User:root", pattern: "*"}
              - {principal: "User:device", pattern: telemetry}
              - {principal: "User:device", pattern: factory}
              - {principal: "User:device", pattern: commands}
              - {principal: "User:device", pattern: door}
            """;

    private final List<Mqtt5BlockingClient> clients = new ArrayList<>();
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(CONFIG + "  " + QuickPasswords.SETTING)
                                .port("ws", 0)
                                .plugins("protocol-mqtt", "storage-segment", "auth-builtin")
                                .users(UsersFile.read("users.yaml", USERS)));
    }

    @AfterEach
    void disconnect() {
        clients.stream()
                .filter(it -> it.getState().isConnected())
                .forEach(Mqtt5BlockingClient::disconnect);
        clients.clear();
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void publishesAndWillsArriveUnderTheNewTopic() {
        Mqtt5BlockingClient reader = connected("root", "reader");
        try (Inbox inbox = inbox(reader)) {
            subscribe(reader, "telemetry/device/d1/#", 2);
            Mqtt5BlockingClient device = client("device", "d1");
            device.connectWith().willPublish().topic("data/gone").applyWillPublish().send();
            for (int qos = 0; qos <= 2; qos++) {
                publish(device, "data/temp", qos, "21");
                assertThat(inbox.next().getTopic()).hasToString("telemetry/device/d1/temp");
            }
            device.disconnectWith()
                    .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
                    .send();
            assertThat(inbox.next().getTopic()).hasToString("telemetry/device/d1/gone");
        }
    }

    @Test
    void aliasesAndDelayedPublishesAreRewritten() throws Exception {
        Mqtt5BlockingClient reader = connected("root", "reader");
        try (Inbox inbox = inbox(reader);
                CodecClient device = CodecClient.connectV5(broker.port("mqtt"))) {
            subscribe(reader, "factory/alias", 1);
            device.send(
                    new Connect(
                            ProtocolVersion.V5,
                            true,
                            0,
                            "d2",
                            Properties.EMPTY,
                            null,
                            "device",
                            PASSWORD));
            assertThat(((ConnAck) device.receive()).reason()).isEqualTo(ReasonCode.SUCCESS);
            Properties alias = Properties.builder().number(Property.TOPIC_ALIAS, 1).build();
            for (String topic : List.of("old/alias", "", "late/alias", "$delayed/1/old/alias")) {
                device.send(Publish.of(topic, 1, false, false, 1, alias, topic.getBytes(UTF_8)));
                assertThat(((Acknowledgement) device.receive()).reason().isError()).isFalse();
            }
            assertThat(inbox.texts(4))
                    .containsExactlyInAnyOrder(
                            "old/alias", "", "late/alias", "$delayed/1/old/alias");
        }
    }

    @Test
    void subscriptionsAndRetainedMessagesUseTheNewTopic() {
        Mqtt5BlockingClient device = connected("device", "d3");
        device.publishWith()
                .topic("old/kept/a")
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(new byte[1])
                .send();
        try (Inbox inbox = inbox(device)) {
            subscribe(device, "old/kept/+", 1);
            assertThat(inbox.next().getTopic()).hasToString("factory/kept/a");
            subscribe(device, "$share/g/old/jobs", 1);
            publish(device, "factory/jobs", 1, "job");
            assertThat(inbox.texts(1)).containsExactly("job");
        }
        for (String filter : List.of("old/kept/+", "$share/g/old/jobs")) {
            assertThat(device.unsubscribeWith().topicFilter(filter).send().getReasonCodes())
                    .containsExactly(Mqtt5UnsubAckReasonCode.SUCCESS);
        }
    }

    @Test
    void rightsApplyToTheNewTopic() {
        Mqtt5BlockingClient device = connected("device", "d4");
        assertThatThrownBy(() -> publish(device, "door", 1, "open"))
                .isInstanceOfSatisfying(
                        Mqtt5PubAckException.class,
                        e ->
                                assertThat(e.getMqttMessage().getReasonCode().getCode())
                                        .isEqualTo(0x87));
        assertThatThrownBy(() -> subscribe(device, "door", 1))
                .isInstanceOf(Mqtt5SubAckException.class);
        assertThat(willRefusal("d5", "door")).isEqualTo(0x87);
        try (Inbox inbox = inbox(device)) {
            Mqtt5BlockingClient root = connected("root", "sender");
            publish(root, "vault/d4", 1, "denied");
            publish(root, "commands/d4/a", 1, "allowed");
            assertThat(inbox.texts(1)).containsExactly("allowed");
        }
    }

    @Test
    void aClientIdentifierWithAWildcardGetsNoTopicsOfOthers() {
        Mqtt5BlockingClient device = connected("device", "+");
        assertThatThrownBy(() -> publish(device, "data/temp", 2, "21"))
                .isInstanceOfSatisfying(
                        Mqtt5PubRecException.class,
                        e ->
                                assertThat(e.getMqttMessage().getReasonString().orElseThrow())
                                        .hasToString(
                                                "topicRewrite rule 1: the client identifier"
                                                        + " contains /, + or #"));
        assertThat(willRefusal("a/b", "data/gone")).isEqualTo(0x90);
        try (Inbox inbox = inbox(device)) {
            subscribe(device, "commands/last", 1);
            Mqtt5BlockingClient root = connected("root", "sender");
            publish(root, "commands/other/a", 1, "for another");
            publish(root, "commands/last", 1, "last");
            assertThat(inbox.texts(1)).containsExactly("last");
        }
    }

    @Test
    void anAutomaticSubscriptionStaysWithAPersistentSession() {
        Mqtt5BlockingClient root = connected("root", "sender");
        root.publishWith()
                .topic("commands/d6/kept")
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload("kept".getBytes(UTF_8))
                .send();
        Mqtt5BlockingClient first = client("device", "d6");
        try (Inbox inbox = inbox(first)) {
            first.connectWith().sessionExpiryInterval(600).send();
            assertThat(inbox.texts(1)).containsExactly("kept");
            publish(first, "commands/d6/own", 1, "own");
            first.disconnect();
        }
        root.publishWith()
                .topic("commands/d6/a")
                .qos(MqttQos.EXACTLY_ONCE)
                .retain(true)
                .payload("waited".getBytes(UTF_8))
                .send();
        Mqtt5BlockingClient second = client("device", "d6");
        try (Inbox inbox = inbox(second)) {
            second.connectWith().cleanStart(false).sessionExpiryInterval(600).send();
            Mqtt5Publish waited = inbox.next();
            assertThat(text(waited)).isEqualTo("waited");
            assertThat(waited.getQos()).isEqualTo(MqttQos.AT_LEAST_ONCE);
            assertThat(waited.isRetain()).isTrue();
            publish(root, "commands/d6/a", 1, "live");
            assertThat(inbox.texts(1)).containsExactly("live");
        }
    }

    @Test
    void aClientOf311OverWebSocketGetsBoth() {
        Mqtt3BlockingClient device =
                Mqtt3Client.builder()
                        .identifier("d7")
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("ws"))
                        .webSocketWithDefaultConfig()
                        .buildBlocking();
        try (Inbox3 inbox = inbox(device)) {
            device.connectWith()
                    .simpleAuth()
                    .username("device")
                    .password(PASSWORD)
                    .applySimpleAuth()
                    .send();
            device.subscribeWith().topicFilter("old/web").send();
            device.publishWith().topic("old/web").qos(MqttQos.AT_LEAST_ONCE).send();
            assertThat(inbox.next().getTopic()).hasToString("factory/web");
            publish(connected("root", "sender"), "commands/d7/a", 1, "on");
            assertThat(inbox.next().getTopic()).hasToString("commands/d7/a");
            device.disconnect();
        }
    }

    private int willRefusal(String clientId, String topic) {
        try {
            return client("device", clientId)
                    .connectWith()
                    .willPublish()
                    .topic(topic)
                    .applyWillPublish()
                    .send()
                    .getReasonCode()
                    .getCode();
        } catch (Mqtt5ConnAckException e) {
            return e.getMqttMessage().getReasonCode().getCode();
        }
    }

    private Mqtt5BlockingClient connected(String user, String clientId) {
        Mqtt5BlockingClient client = client(user, clientId);
        client.connect();
        return client;
    }

    private Mqtt5BlockingClient client(String user, String clientId) {
        clients.add(
                Mqtt5Client.builder()
                        .identifier(clientId)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .simpleAuth()
                        .username(user)
                        .password(PASSWORD)
                        .applySimpleAuth()
                        .buildBlocking());
        return clients.getLast();
    }
}
