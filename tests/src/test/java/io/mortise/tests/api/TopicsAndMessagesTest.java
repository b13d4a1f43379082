// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;
import static io.mortise.tests.api.LiveApi.encoded;
import static io.mortise.tests.api.LiveApi.poll;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Lists of topics, their names in each protocol, and searching and publishing messages. */
@Timeout(120)
class TopicsAndMessagesTest {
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
    void topicsComeInPagesWithWhatTheyHold() throws Exception {
        for (String name : List.of("Paged-a", "paged-b", "paged-c")) {
            api.post("/topics", "{'name': '" + name + "', 'partitions': 2}");
        }
        api.post(
                "/messages",
                "[{'topic': 'paged-b', 'partition': 0, 'value': '1'}, {'topic': 'paged-b',"
                        + " 'partition': 1, 'value': '2'}]");
        JsonNode first = api.get("/topics?search=PAGED&limit=2");
        JsonNode rest =
                api.get("/topics?search=PAGED&limit=2&after=" + first.path("next").asText());

        assertThat(column(first.path("topics"), "name")).containsExactly("Paged-a", "paged-b");
        assertThat(column(first.path("topics"), "messages")).containsExactly("0", "2");
        assertThat(first.at("/topics/1/bytes").asLong()).isPositive();
        assertThat(column(first.path("topics"), "lastTimestamp"))
                .containsExactly(
                        "null",
                        api.get("/messages?topic=paged-b").at("/messages/1/timestamp").asText());
        assertThat(column(rest.path("topics"), "name")).containsExactly("paged-c");
        assertThat(rest.path("next").isNull()).isTrue();
        assertThat(column(api.unchecked("/topics?_=17").path("topics"), "name"))
                .contains("Paged-a", "paged-c");
        assertThat(api.refused(400, "GET", "/topics?limit=0", "")).contains("from 1 to 10000");
    }

    @Test
    void theNamesOfATopicReachItInEveryProtocol() throws Exception {
        JsonNode names = api.post("/topics", "{'name': 'plant.eu', 'partitions': 1}").path("names");
        JsonNode amqp = names.path("amqp");
        Mqtt5BlockingClient device = api.mqtt("named").buildBlocking();
        device.connect();
        try (Connection connection = api.amqp("named");
                var heard = device.publishes(MqttGlobalPublishFilter.ALL);
                var consumer = api.kafka("named", "classic")) {
            device.subscribeWith().topicFilter(names.at("/mqtt/filter").asText()).send();
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(
                    queue, amqp.path("exchange").asText(), amqp.path("bindingKey").asText());

            device.publishWith()
                    .topic(names.at("/mqtt/publish").asText())
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload("m".getBytes(UTF_8))
                    .send();
            channel.basicPublish(
                    amqp.path("exchange").asText(),
                    amqp.path("routingKey").asText(),
                    null,
                    "a".getBytes(UTF_8));

            consumer.assign(List.of(new TopicPartition(names.at("/kafka/topic").asText(), 0)));
            assertThat(poll(consumer, 2)).containsExactly("m", "a");
            assertThat(heard.receive().getPayloadAsBytes()).asString().isEqualTo("m");
            assertThat(heard.receive().getPayloadAsBytes()).asString().isEqualTo("a");
            assertThat(channel.messageCount(queue)).isEqualTo(2);

            channel.exchangeDeclare("my orders", "direct", true);
            channel.queueBind(queue, "my orders", "k");
            channel.confirmSelect();
            channel.basicPublish("my orders", "k", null, new byte[0]);
            channel.waitForConfirmsOrDie();
        }
        device.disconnect();
        assertThat(api.get("/topics/amq.exchange.my_20orders").at("/names/amqp/exchange").asText())
                .isEqualTo("my orders");
        assertThat(api.get("/topics/__mortise_sessions").path("names")).isEmpty();
    }

    @Test
    void messagesAreFoundByTextInKeyValueOrHeaders() {
        api.post(
                "/messages",
                """
                [{'topic': 'found/a', 'value': 'a <né>edle'}, {'topic': 'found/a', 'value': 'hay <n'},
                 {'topic': 'found/<né>', 'value': 'in the key'}, {'topic': 'found/a', 'value': '<né>'},
                 {'topic': 'found/a', 'value': 'in a header', 'headers': [{'name': 'h', 'value': 'x<né>'}]},
                 {'topic': 'found', 'key': 'k', 'value': null}, {'topic': 'found/a', 'value': ''}]\
                """);
        String search = "/messages?topic=found&contains=" + encoded("<né>");

        for (String from : List.of("", "&from=start")) {
            JsonNode found = api.get(search + from);
            assertThat(column(found.path("messages"), "value"))
                    .containsExactlyInAnyOrder("a <né>edle", "in the key", "<né>", "in a header");
            assertThat(found.path("partial").asBoolean()).isFalse();
        }
        assertThat(column(api.get(search + "&key=a&limit=2").path("messages"), "value"))
                .containsExactly("<né>", "in a header");
        assertThat(api.get("/messages?topic=found&contains=absent").path("messages")).isEmpty();
        assertThat(api.command(0, "consume", "found", "--contains=hay", "--format=value"))
                .isEqualTo("hay <n\n");
    }

    @Test
    void subscribersGetTheQosThatWasAskedFor() throws Exception {
        Mqtt5BlockingClient device = api.mqtt("qos").buildBlocking();
        device.connect();
        try (var heard = device.publishes(MqttGlobalPublishFilter.ALL)) {
            device.subscribeWith().topicFilter("quality/#").qos(MqttQos.EXACTLY_ONCE).send();
            for (int qos = 0; qos <= 2; qos++) {
                api.command(0, "publish", "quality/a", "x", "--qos=" + qos);
                assertThat(heard.receive().getQos().getCode()).isEqualTo(qos);
            }
        }
        device.disconnect();

        assertThat(column(api.get("/messages?topic=quality").path("messages"), "qos"))
                .containsExactly("0", "1", "2");
        assertThat(
                        api.refused(
                                400,
                                "POST",
                                "/messages",
                                "{'topic': 'quality', 'value': '', 'qos': 3}"))
                .contains("0, 1 or 2");
        assertThat(
                        api.refused(
                                400,
                                "POST",
                                "/messages",
                                "{'topic': 'quality', 'partition': 0, 'value': '', 'qos': 2}"))
                .contains("'qos'");
    }
}
