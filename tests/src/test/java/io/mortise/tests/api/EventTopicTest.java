// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The events of MQTT clients, as other clients read them. */
@Timeout(120)
class EventTopicTest {
    private static final String TOPIC = "mortise-client-events";
    private static final String ENABLED = "clients: {events: true}\n";

    @TempDir private Path data;

    @Test
    void storesTheLifeOfAClientInOrderUpToTheShutdown() throws Exception {
        try (var api = new LiveApi(ENABLED, data)) {
            Mqtt5BlockingClient first = api.mqtt("pump").buildBlocking();
            first.connectWith().keepAlive(45).send();
            first.subscribeWith().topicFilter("a/#").qos(MqttQos.AT_LEAST_ONCE).send();
            first.unsubscribeWith().topicFilter("never").send();
            first.unsubscribeWith().topicFilter("a/#").send();
            Mqtt5BlockingClient second = api.mqtt("pump").buildBlocking();
            second.connect();
            second.disconnect();
            api.await("/client-events", it -> it.path("stored").asInt() == 6);
            api.mqtt("pump").buildBlocking().connect();
            assertThat(api.get("/topics/" + TOPIC).at("/configs/retention.ms").asText())
                    .isEqualTo("604800000");
        }
        try (var api = new LiveApi(data);
                var consumer = api.kafka("watchers", "classic")) {
            api.mqtt("unrecorded").buildBlocking().connect();
            consumer.subscribe(List.of(TOPIC));

            List<JsonNode> events = parse(LiveApi.poll(consumer, 8));

            assertThat(events)
                    .extracting(
                            it ->
                                    it.path("event").asText()
                                            + " "
                                            + it.path("reason").asText()
                                            + it.path("filter").asText())
                    .containsExactly(
                            "connected ",
                            "subscribed a/#",
                            "unsubscribed a/#",
                            "disconnected session_taken_over",
                            "connected ",
                            "disconnected normal",
                            "connected ",
                            "disconnected server_shutting_down");
            assertThat(events.getFirst().path("keepAliveSeconds").asInt()).isEqualTo(45);
            assertThat(events.getFirst().path("address").asText()).isEqualTo("127.0.0.1");
            assertThat(column(api.get("/messages?topic=" + TOPIC).path("messages"), "key"))
                    .containsOnly("pump");
            assertThat(api.command(0, "client", "events")).containsPattern("events +off");
        }
    }

    @Test
    void nobodyCanForgeAnEvent() throws Exception {
        try (var api = new LiveApi(ENABLED, data);
                var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of(
                                        "bootstrap.servers",
                                        "127.0.0.1:" + api.broker().port("kafka")),
                                new StringSerializer(),
                                new StringSerializer());
                var amqp = api.amqp("forger")) {
            Mqtt5BlockingClient client = api.mqtt("watcher").buildBlocking();
            client.connect();
            try (var inbox = client.publishes(MqttGlobalPublishFilter.ALL)) {
                client.subscribeWith()
                        .topicFilter(TOPIC + "/pump")
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .send();

                assertThatThrownBy(
                                () ->
                                        client.publishWith()
                                                .topic(TOPIC + "/pump")
                                                .qos(MqttQos.AT_LEAST_ONCE)
                                                .send())
                        .hasMessageContaining("Error Code");
                assertThatThrownBy(
                                () ->
                                        client.publishWith()
                                                .topic("$delayed/1/" + TOPIC + "/pump")
                                                .qos(MqttQos.AT_LEAST_ONCE)
                                                .send())
                        .hasMessageContaining("Error Code");
                producer.send(new ProducerRecord<>("mqtt", TOPIC + "/pump", "forged")).get();
                assertThatThrownBy(
                                () ->
                                        producer.send(new ProducerRecord<>(TOPIC, "pump", "forged"))
                                                .get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                var channel = amqp.createChannel();
                channel.queueBind(channel.queueDeclare().getQueue(), "amq.topic", "#");
                channel.confirmSelect();
                channel.basicPublish("amq.topic", TOPIC + ".pump", null, new byte[1]);
                assertThatThrownBy(channel::waitForConfirmsOrDie).isInstanceOf(Exception.class);
                for (String target :
                        List.of(
                                "'" + TOPIC + "/pump'",
                                "'" + TOPIC + "', 'key': 'pump', 'partition': 0")) {
                    assertThat(
                                    api.refused(
                                            403,
                                            "POST",
                                            "/messages",
                                            "{'value': 'forged', 'topic': " + target + "}"))
                            .contains("only the broker writes");
                }
                api.mqtt("pump").buildBlocking().connect();

                assertThat(
                                LiveApi.JSON
                                        .readTree(inbox.receive().getPayloadAsBytes())
                                        .path("event")
                                        .asText())
                        .isEqualTo("connected");
            }
        }
    }

    @Test
    void eventsThatTheTopicRefusesAreCountedAndClientsAreServed() throws Exception {
        try (var api = new LiveApi(ENABLED, data)) {
            api.call(200, "PATCH", "/topics/" + TOPIC, "{'configs': {'max.message.bytes': 1024}}");

            api.mqtt("x".repeat(2_000)).buildBlocking().connect();

            api.await("/client-events", it -> it.path("dropped").asInt() == 1);
            assertThat(api.command(0, "client", "events"))
                    .containsPattern("dropped +1")
                    .containsPattern("last error +[^- ]");
            api.call(200, "DELETE", "/topics/" + TOPIC, "");
            api.mqtt("pump").buildBlocking().connect();
            api.await("/client-events", it -> it.path("stored").asInt() == 1);
        }
    }

    private static List<JsonNode> parse(List<String> values) throws IOException {
        List<JsonNode> events = new ArrayList<>();
        for (String value : values) {
            events.add(LiveApi.JSON.readTree(value));
        }
        return events;
    }
}
