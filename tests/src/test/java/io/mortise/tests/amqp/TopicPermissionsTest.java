// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.BuiltinExchangeType;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Which routing keys of topic exchanges users may write and read. */
class TopicPermissionsTest {
    private static final String EVERYTHING = "{'configure': '.*', 'write': '.*', 'read': '.*'}";

    private static AmqpBroker broker;
    private static ManagementClient boss;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker =
                AmqpBroker.start(
                        EmbeddedBroker.builder(data)
                                .config(QuickPasswords.CONFIG)
                                .plugins(
                                        "protocol-amqp",
                                        "protocol-mqtt",
                                        "auth-builtin",
                                        "storage-segment"));
        try (ManagementClient guest = new ManagementClient(broker)) {
            guest.expect(201, "PUT", "users/boss", "{'password': 'b', 'tags': 'administrator'}");
        }
        boss = new ManagementClient(broker, "boss", "b");
    }

    @AfterAll
    static void stop() {
        boss.close();
        broker.close();
    }

    @BeforeEach
    void addAnn() throws Exception {
        boss.send("DELETE", "users/ann", "");
        boss.expect(201, "PUT", "users/ann", "{'password': 'p', 'tags': ''}");
        boss.expect(201, "PUT", "permissions/%2F/ann", EVERYTHING);
    }

    private static Connection connect() throws Exception {
        return broker.factory("ann", "p").newConnection();
    }

    private static void publish(Channel channel, String key, String... copies) throws Exception {
        BasicProperties properties =
                copies.length == 0
                        ? null
                        : new BasicProperties.Builder()
                                .headers(Map.of("CC", List.of(copies)))
                                .build();
        channel.basicPublish("orders", key, properties, "x".getBytes(UTF_8));
        channel.waitForConfirmsOrDie(10_000);
    }

    private static String refusal(String access, String key, String exchange) {
        return "ACCESS_REFUSED - %s access to topic '%s' in exchange '%s' in vhost '/' refused for user 'ann'"
                .formatted(access, key, exchange);
    }

    @Test
    void keysAreJudgedByPublishingAndByBinding() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.exchangeDeclare("orders", BuiltinExchangeType.TOPIC, true);
            String queue = channel.queueDeclare().getQueue();
            publish(channel, "us.1"); // nobody has said anything yet
            String permission =
                    "{'exchange': 'orders', 'write': '^(eu|{username})[.]', 'read': '^eu[.]'}";
            boss.expect(201, "PUT", "topic-permissions/%2F/ann", permission);
            publish(channel, "eu.1", "ann.1");
            channel.queueBind(queue, "orders", "eu.#");
            channel.basicPublish("amq.direct", "us.1", null, new byte[0]);

            Channel second = connection.createChannel();
            second.confirmSelect();
            assertThatThrownBy(() -> publish(second, "us.1"))
                    .hasStackTraceContaining(refusal("write", "us.1", "orders"));
            Channel third = connection.createChannel();
            third.confirmSelect();
            assertThatThrownBy(() -> publish(third, "eu.1", "us.2"))
                    .hasStackTraceContaining(refusal("write", "us.2", "orders"));
            Channel fourth = connection.createChannel();
            assertThatThrownBy(() -> fourth.queueBind(queue, "orders", "#"))
                    .hasStackTraceContaining(refusal("read", "#", "orders"));
            Channel fifth = connection.createChannel();
            assertThatThrownBy(() -> fifth.exchangeBind("amq.fanout", "orders", "*.1"))
                    .hasStackTraceContaining(refusal("read", "*.1", "orders"));

            boss.expect(204, "DELETE", "topic-permissions/%2F/ann/orders", "");
            publish(channel, "us.1");
            channel.queueBind(queue, "orders", "#");
        }
    }

    @Test
    void theyComeBackAsTheyWere() throws Exception {
        boss.expect(404, "GET", "topic-permissions/%2F/ann", "");
        String two = "{'exchange': '%s', 'write': '^{username}-{vhost}$', 'read': ''}";
        boss.expect(201, "PUT", "topic-permissions/%2F/ann", two.formatted("amq.topic"));
        boss.expect(204, "PUT", "topic-permissions/%2F/ann", two.formatted("other"));
        JsonNode rows = boss.get("topic-permissions/%2F/ann");
        assertThat(rows.findValuesAsText("exchange")).containsExactly("amq.topic", "other");
        assertThat(rows.get(0).path("write").asText()).isEqualTo("^{username}-{vhost}$");
        assertThat(boss.get("topic-permissions")).isEqualTo(rows);
        assertThat(boss.get("vhosts/%2F/topic-permissions")).isEqualTo(rows);
        assertThat(boss.get("users/ann/topic-permissions")).isEqualTo(rows);
        assertThat(boss.get("users/boss/topic-permissions")).isEmpty();

        JsonNode definitions = boss.get("definitions");
        assertThat(definitions.path("topic_permissions")).isEqualTo(rows);
        boss.expect(204, "DELETE", "topic-permissions/%2F/ann", "");
        boss.expect(204, "POST", "definitions", definitions.toString());
        assertThat(boss.get("topic-permissions/%2F/ann")).isEqualTo(rows);

        String path = "topic-permissions/%2F/ann";
        boss.refused(400, "'['", "PUT", path, "{'exchange': 'x', 'write': '[', 'read': ''}");
        boss.refused(400, "vhost_or_user", "PUT", "topic-permissions/%2F/eve", two);
        boss.expect(204, "DELETE", "users/ann", "");
        assertThat(boss.get("topic-permissions")).isEmpty();
    }

    @Test
    void whatIsSaidOfAmqTopicHoldsForMqttToo() throws Exception {
        Mqtt5BlockingClient device = device("device");
        send(device, "plant/line2/temp");
        String permission =
                "{'exchange': 'amq.topic', 'write': '^plant[.]line1[.]', 'read': '^plant[.]'}";
        boss.expect(201, "PUT", "topic-permissions/%2F/ann", permission);
        send(device, "plant/line1/temp");
        assertThatThrownBy(() -> send(device, "plant/line2/temp"))
                .isInstanceOf(Mqtt5PubAckException.class);
        assertThatThrownBy(() -> device.subscribeWith().topicFilter("office/door").send())
                .isInstanceOf(Mqtt5SubAckException.class);
        device.subscribeWith().topicFilter("plant/line2/temp").send();
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.topic", "plant.line1.temp", null, new byte[0]);
            channel.waitForConfirmsOrDie(10_000);
            channel.basicPublish("amq.topic", "plant.line2.temp", null, new byte[0]);
            assertThatThrownBy(() -> channel.waitForConfirms(10_000))
                    .hasStackTraceContaining(refusal("write", "plant.line2.temp", "amq.topic"));
        }
        boss.expect(204, "DELETE", "topic-permissions/%2F/ann", "");
        send(device, "plant/line2/temp");
        device.disconnect();
    }

    private static Mqtt5BlockingClient device(String id) {
        Mqtt5BlockingClient device = broker.device(id, "ann", "p");
        device.connect();
        return device;
    }

    @Test
    void eachDeviceOfAUserMayHaveItsOwnTopics() throws Exception {
        String permission =
                "{'exchange': 'amq.topic', 'write': '^(devices[.]{client_id}|shared)[.]', 'read':"
                        + " '{client_id}'}";
        boss.expect(201, "PUT", "topic-permissions/%2F/ann", permission);
        Mqtt5BlockingClient press = device("press.7");
        Mqtt5BlockingClient saw = device("saw");
        send(press, "devices/press.7/temp");
        send(saw, "devices/saw/temp");
        assertThatThrownBy(() -> send(saw, "devices/press.7/temp"))
                .isInstanceOf(Mqtt5PubAckException.class);
        assertThatThrownBy(() -> send(press, "devices/press-7/temp"))
                .isInstanceOf(Mqtt5PubAckException.class);
        saw.subscribeWith().topicFilter("orders/saw").send();
        assertThatThrownBy(() -> press.subscribeWith().topicFilter("orders/saw").send())
                .isInstanceOf(Mqtt5SubAckException.class);
        press.disconnect();
        saw.disconnect();
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.topic", "shared.temp", null, new byte[0]);
            channel.waitForConfirmsOrDie(10_000);
            channel.basicPublish("amq.topic", "devices.saw.temp", null, new byte[0]);
            assertThatThrownBy(() -> channel.waitForConfirms(10_000))
                    .hasStackTraceContaining(refusal("write", "devices.saw.temp", "amq.topic"));
        }
    }

    private static void send(Mqtt5BlockingClient device, String topic) {
        device.publishWith().topic(topic).qos(MqttQos.AT_LEAST_ONCE).send();
    }
}
