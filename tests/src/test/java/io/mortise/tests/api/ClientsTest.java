// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;
import static io.mortise.tests.api.LiveApi.encoded;
import static io.mortise.tests.api.LiveApi.json;
import static io.mortise.tests.api.LiveApi.poll;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;

import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What clients of each protocol do, closing them, and deleting sessions. */
@Timeout(120)
class ClientsTest {
    @TempDir private static Path data;
    private static LiveApi api;

    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void anMqttClientShowsFiltersWillAndWhatIsInFlight() throws Exception {
        var why = new CompletableFuture<Throwable>();
        Mqtt5BlockingClient device =
                api.mqtt("<b>Pump</b>")
                        .addDisconnectedListener(it -> why.complete(it.getCause()))
                        .buildBlocking();
        device.connectWith()
                .keepAlive(45)
                .willPublish()
                .topic("wills/pump")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("gone".getBytes(UTF_8))
                .applyWillPublish()
                .send();
        try (var unacknowledged = device.publishes(MqttGlobalPublishFilter.ALL, true)) {
            device.subscribeWith()
                    .topicFilter("orders/#")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .noLocal(true)
                    .send();
            device.subscribeWith().topicFilter("$share/g/jobs").qos(MqttQos.AT_MOST_ONCE).send();
            api.post("/messages", "{'topic': 'orders/1', 'value': 'x'}");
            unacknowledged.receive();

            String path = only("mqtt", "<B>pump");
            JsonNode client = api.get(path);
            assertThat(client.path("subscriptions"))
                    .isEqualTo(
                            json(
                                    "[{'name': '$share/g/jobs', 'detail': 'QoS 0'}, {'name':"
                                            + " 'orders/#', 'detail': 'QoS 1, no local'}]"));
            assertThat(client.path("inFlight").asInt()).isOne();
            assertThat(client.path("will"))
                    .isEqualTo(
                            json(
                                    "{'topic': 'wills/pump', 'value': 'gone', 'valueBytes': 4,"
                                            + " 'qos': 1, 'retain': false, 'delaySeconds': 0}"));
            assertThat(client.at("/details/keep alive").asText()).isEqualTo("45 s");
            assertThat(api.command(0, "client", "describe", "<b>Pump</b>"))
                    .containsPattern("reads +orders/# ")
                    .containsPattern("will +wills/pump");
            assertThat(api.get("/sessions?search=pump").path("sessions"))
                    .as("it keeps none")
                    .isEmpty();

            assertThat(api.command(0, "client", "close", "<b>Pump</b>")).contains("is closed");

            assertThat(((Mqtt5DisconnectException) why.get()).getMqttMessage().getReasonCode())
                    .isEqualTo(Mqtt5DisconnectReasonCode.ADMINISTRATIVE_ACTION);
            api.refused(404, "DELETE", path, "");
        }
        awaitMessage("wills", "gone");
    }

    @Test
    void aDeletedSessionIsGoneAndItsDelayedWillIsPublished() throws Exception {
        String id = "line/1 |mode=3,a+b%20|é";
        String path = "/sessions/" + encoded(id);
        Mqtt5BlockingClient device = api.mqtt(id).buildBlocking();
        device.connectWith()
                .sessionExpiryInterval(3600)
                .willPublish()
                .topic("late/line")
                .delayInterval(3000)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("late".getBytes(UTF_8))
                .applyWillPublish()
                .send();
        try (var unacknowledged = device.publishes(MqttGlobalPublishFilter.ALL, true)) {
            device.subscribeWith().topicFilter("kept/#").qos(MqttQos.AT_LEAST_ONCE).send();
            JsonNode place =
                    api.post("/messages", "{'topic': 'kept/1', 'value': 'x'}").at("/messages/0");
            unacknowledged.receive();
            JsonNode inFlight =
                    json(
                            "[{'packetId': 1, 'qos': 1, 'state': 'sent', 'topic': 'kept', 'partition': %s, 'offset': 0}]"
                                    .formatted(place.path("partition")));
            assertThat(api.get(path).path("inFlightMessages")).isEqualTo(inFlight);
            assertThat(column(api.get("/sessions?search=LINE").path("sessions"), "inFlight"))
                    .containsExactly("1");

            api.call(200, "DELETE", only("mqtt", id), "");

            JsonNode away = api.await(path, it -> !it.path("connected").asBoolean());
            assertThat(away.path("inFlightMessages")).isEqualTo(inFlight);
            assertThat(away.at("/will/delaySeconds").asInt()).isEqualTo(3000);
        }

        assertThat(api.command(0, "session", "delete", id)).contains("is deleted");

        assertThat(column(api.get("/messages?topic=late").path("messages"), "value"))
                .containsExactly("late");
        api.refused(404, "DELETE", path, "");
        Mqtt5BlockingClient again = api.mqtt(id).buildBlocking();
        assertThat(again.connectWith().cleanStart(false).send().isSessionPresent()).isFalse();
        again.disconnect();
    }

    @Test
    void deletingASessionClosesItsClientAndPublishesItsWillOnce() throws Exception {
        var why = new CompletableFuture<Throwable>();
        Mqtt5BlockingClient device =
                api.mqtt("held")
                        .addDisconnectedListener(it -> why.complete(it.getCause()))
                        .buildBlocking();
        device.connectWith()
                .sessionExpiryInterval(3600)
                .willPublish()
                .topic("once")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("once".getBytes(UTF_8))
                .applyWillPublish()
                .send();

        api.call(200, "DELETE", "/sessions/held", "");

        assertThat(((Mqtt5DisconnectException) why.get()).getMqttMessage().getReasonCode())
                .isEqualTo(Mqtt5DisconnectReasonCode.ADMINISTRATIVE_ACTION);
        api.refused(404, "GET", "/sessions/held", "");
        assertThat(api.get("/messages?topic=once").path("messages")).hasSize(1);
    }

    @Test
    void aClientOverWebSocketIsOneOfMqtt() throws Exception {
        var browser =
                new MqttClient(
                        "ws://127.0.0.1:" + api.broker().port("admin") + "/mqtt",
                        "browser",
                        new MemoryPersistence());
        try {
            browser.connect();
            browser.subscribe("pages/+", 2);
            String path = only("mqtt", "browser");

            assertThat(api.get(path).path("subscriptions"))
                    .isEqualTo(json("[{'name': 'pages/+', 'detail': 'QoS 2'}]"));
            api.call(200, "DELETE", path, "");

            api.refused(404, "GET", path, "");
        } finally {
            browser.disconnectForcibly(0, 0, false);
            browser.close(true);
        }
    }

    @Test
    void anAmqpClientShowsItsConsumersAndGivesBackWhatItHad() throws Exception {
        Connection connection = api.amqp("worker");
        var why = new CompletableFuture<ShutdownSignalException>();
        connection.addShutdownListener(why::complete);
        Channel channel = connection.createChannel();
        channel.queueDeclare("work", true, false, false, null);
        channel.basicQos(2);
        channel.basicConsume("work", false, "tag", (_, _) -> {}, _ -> {});
        for (int i = 0; i < 3; i++) {
            channel.basicPublish("", "work", null, new byte[1]);
        }
        String path = only("amqp", "worker");

        JsonNode client = api.await(path, it -> it.path("inFlight").asInt() == 2);
        assertThat(client.path("subscriptions"))
                .isEqualTo(
                        json(
                                "[{'name': 'work', 'detail': 'consumer tag on channel 1, prefetch"
                                        + " 2, 2 unacknowledged'}]"));
        assertThat(client.at("/details/channels").asText()).isEqualTo("1");
        assertThat(client.at("/details/software").asText()).startsWith("RabbitMQ ");

        api.call(200, "DELETE", path, "");

        assertThat(why.get())
                .hasMessageContaining("reply-code=320")
                .hasMessageContaining("an operator");
        api.await("/queues/work", it -> it.path("ready").asInt() == 3);
    }

    @Test
    void aKafkaClientShowsItsSoftwareGroupAndTopics() {
        api.post("/messages", "{'topic': 'fetched/a', 'value': 'x'}");
        try (var consumer = api.kafka("billing", "classic")) {
            consumer.subscribe(List.of("fetched"));
            poll(consumer, 1);
            List<String> ids =
                    column(api.get("/clients?protocol=kafka&search=billing").path("clients"), "id");

            List<String> read = new ArrayList<>();
            for (String id : ids) {
                JsonNode client = api.get("/clients/" + id);
                assertThat(client.at("/details/software").asText())
                        .startsWith("apache-kafka-java ");
                read.addAll(column(client.path("subscriptions"), "name"));
            }
            assertThat(read).containsExactlyInAnyOrder("billing", "fetched");
            assertThat(api.command(1, "client", "close", "billing"))
                    .contains("name one by its address");

            ids.forEach(id -> api.call(200, "DELETE", "/clients/" + id, ""));

            assertThat(column(api.get("/clients").path("clients"), "id"))
                    .doesNotContainAnyElementsOf(ids);
        }
    }

    /** The path of the one client that a search finds. */
    private static String only(String protocol, String search) {
        JsonNode found =
                api.get("/clients?protocol=" + protocol + "&search=" + encoded(search))
                        .path("clients");
        assertThat(found).hasSize(1);
        return "/clients/" + found.at("/0/id").asText();
    }

    private static void awaitMessage(String topic, String value) throws InterruptedException {
        api.await("/topics?search=" + topic, it -> it.at("/topics/0/messages").asInt() > 0);
        assertThat(column(api.get("/messages?topic=" + topic).path("messages"), "value"))
                .containsExactly(value);
    }
}
