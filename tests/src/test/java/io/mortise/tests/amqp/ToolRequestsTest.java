// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.tests.cluster.SingleNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The requests of Ansible, Telegraf and the Nagios checks, and the fields that they read. */
class ToolRequestsTest {
    private static AmqpBroker broker;
    private static ManagementClient api;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
        api = new ManagementClient(broker);
    }

    @AfterAll
    static void stop() {
        api.close();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "'#', %23",
        "'#', %2523",
        "a.*, a.*",
        "a.*, a.%2A",
        "a.*, a.%252a",
        "a:b, a%3Ab",
        "a b, a%20b",
        "a b, a%2Bb",
        "a+b, a%252Bb",
        "5%, 5%25",
        "a~b, a%257Eb",
        "'', ~"
    })
    void bindingIsFoundHoweverItsKeyIsEscaped(String key, String escaped) throws Exception {
        api.send("PUT", "queues/%2F/bound", "{'durable': true}");
        String path = "bindings/%2F/e/amq.direct/q/bound";
        api.post(path, "{'routing_key': '%23'}");
        api.post(path, "{'routing_key': '" + key + "'}");
        assertThat(api.get(path + "/" + escaped).path("routing_key").asText()).isEqualTo(key);
        api.expect(204, "DELETE", path + "/" + escaped, "");
        api.expect(404, "DELETE", path + "/" + escaped, "");
        assertThat(api.get(path).findValuesAsText("routing_key")).containsExactly("%23");
    }

    @Test
    void nodeReportsItsMemory() throws Exception {
        String node = "nodes/" + api.get("overview").path("node").asText();
        assertThat(api.get(node + "/memory").at("/memory/total/erlang").asLong()).isPositive();
        assertThat(api.get(node + "?memory=true").has("memory")).isTrue();
        api.expect(404, "GET", "nodes/mortise@99/memory", "");
        assertThat(api.get("federation-links")).isEmpty();
    }

    /** Telegraf drops a whole response if one field has another type, even 1.0 in place of 1. */
    @Test
    void fieldsHaveTheTypesThatTelegrafDecodes() throws Exception {
        try (Connection connection = broker.connect();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.exchangeDeclare("typed", "fanout");
            channel.queueDeclare("typed", true, false, false, null);
            channel.queueBind("typed", "typed", "");
            channel.basicPublish("typed", "", null, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);
        }
        String counts = "messages messages_ready messages_unacknowledged";
        JsonNode overview = api.get("overview");
        assertFields(overview.path("queue_totals"), JsonNode::isIntegralNumber, counts);
        assertFields(
                overview.path("object_totals"),
                JsonNode::isIntegralNumber,
                "channels connections consumers exchanges queues");
        assertCounters(overview, "ack deliver deliver_get publish return_unroutable");

        JsonNode node = listed("nodes", overview.path("node").asText());
        assertFields(node, JsonNode::isBoolean, "running mem_alarm disk_free_alarm");
        assertFields(
                node,
                JsonNode::isIntegralNumber,
                "disk_free disk_free_limit fd_total fd_used mem_limit mem_used proc_total proc_used"
                        + " run_queue sockets_total sockets_used uptime gc_num");

        JsonNode queue = listed("queues", "typed");
        assertFields(queue, JsonNode::isTextual, "node vhost type");
        assertFields(queue, JsonNode::isBoolean, "durable auto_delete");
        assertFields(
                queue,
                JsonNode::isIntegralNumber,
                counts
                        + " consumers message_bytes message_bytes_ready"
                        + " message_bytes_unacknowledged message_bytes_persistent");
        assertCounters(queue, "ack deliver deliver_get publish redeliver");

        JsonNode exchange = listed("exchanges", "typed");
        assertFields(exchange, JsonNode::isTextual, "vhost type");
        assertFields(exchange, JsonNode::isBoolean, "internal durable auto_delete");
        assertCounters(exchange, "publish_in publish_out");
    }

    private static JsonNode listed(String path, String name) throws Exception {
        return api.get(path)
                .valueStream()
                .filter(row -> row.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void assertCounters(JsonNode row, String names) {
        JsonNode stats = row.path("message_stats");
        assertFields(stats, JsonNode::isIntegralNumber, names);
        for (String name : names.split(" ")) {
            assertFields(stats.path(name + "_details"), JsonNode::isNumber, "rate");
        }
    }

    private static void assertFields(JsonNode row, Predicate<JsonNode> hasType, String names) {
        assertThat(names.split(" "))
                .as("fields of %s", row)
                .allMatch(name -> hasType.test(row.path(name)));
    }

    @Test
    @SingleNode("A cluster needs the node id")
    void singleNodeAnswersToAnyRabbitName() throws Exception {
        assertThat(api.get("nodes/rabbit@somewhere").path("name"))
                .isEqualTo(api.get("overview").path("node"));
    }

    @Test
    void exchangeReportsItsPolicyAndPublishes() throws Exception {
        api.expect(
                201,
                "PUT",
                "policies/%2F/spare",
                "{'pattern': '^counted$', 'apply-to': 'exchanges', 'definition':"
                        + " {'alternate-exchange': 'none'}}");
        try (Connection connection = broker.connect();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.exchangeDeclare("counted", "direct");
            channel.queueBind(channel.queueDeclare().getQueue(), "counted", "both");
            channel.queueBind(channel.queueDeclare().getQueue(), "counted", "both");
            for (String key : List.of("both", "both", "neither")) {
                channel.basicPublish("counted", key, null, new byte[1]);
            }
            channel.waitForConfirmsOrDie(60_000);
            JsonNode exchange = api.get("exchanges/%2F/counted");
            assertThat(exchange.path("policy").asText()).isEqualTo("spare");
            assertThat(exchange.at("/message_stats/publish_in").asInt()).isEqualTo(3);
            assertThat(exchange.at("/message_stats/publish_out").asInt()).isEqualTo(4);

            channel.exchangeDelete("counted");
            channel.exchangeDeclare("counted", "direct");
            assertThat(api.get("exchanges/%2F/counted").at("/message_stats/publish_in").asInt(-1))
                    .isZero();
        }
    }

    @Test
    void busyQueueIsNotIdle() throws Exception {
        api.expect(201, "PUT", "queues/%2F/busy", "{'durable': true}");
        ManagementClient.await(
                "the queue is busy",
                () -> {
                    api.post(
                            "exchanges/%2F/amq.default/publish",
                            "{'routing_key': 'busy', 'properties': {}, 'payload': 'x',"
                                    + " 'payload_encoding': 'string'}");
                    return !api.get("queues/%2F/busy").has("idle_since");
                });
    }

    @Test
    void loneSingleActiveConsumerAndItsConnectionAreNamed() throws Exception {
        try (Connection connection = broker.factory().newConnection("billing");
                Channel channel = connection.createChannel()) {
            channel.queueDeclare(
                    "single", true, false, false, Map.of("x-single-active-consumer", true));
            String tag = channel.basicConsume("single", true, (_, _) -> {}, _ -> {});
            JsonNode queue = api.get("queues/%2F/single");
            assertThat(queue.path("single_active_consumer_tag").asText()).isEqualTo(tag);
            assertThat(queue.findValuesAsText("activity_status")).containsExactly("single_active");
            assertThat(api.get("connections").findValuesAsText("user_provided_name"))
                    .containsExactly("billing");
        }
    }

    @Test
    @SingleNode("It restarts the broker and scrapes its queues")
    void headTimestampIsThePropertyOfTheOldestMessage(@TempDir Path data) throws Exception {
        List<Long> timestamps = List.of(2_000L, 1_000L, 3_000L);
        try (var earlier = AmqpBroker.start(data);
                Connection connection = earlier.connect();
                Channel channel = connection.createChannel()) {
            channel.queueDeclare("old", true, false, false, null);
            channel.confirmSelect();
            for (long seconds : timestamps) {
                var properties =
                        new AMQP.BasicProperties.Builder()
                                .timestamp(Date.from(Instant.ofEpochSecond(seconds)));
                channel.basicPublish("", "old", properties.build(), new byte[1]);
            }
            channel.basicPublish("", "old", null, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);
        }
        try (var restarted = AmqpBroker.start(data);
                var client = new ManagementClient(restarted);
                Connection connection = restarted.connect();
                Channel channel = connection.createChannel()) {
            for (long seconds : timestamps) {
                ManagementClient.await(
                        "the head has the timestamp " + seconds,
                        () -> headTimestamp(client) == seconds);
                assertThat(scrape(restarted))
                        .containsPattern("head_message_timestamp\\S+ " + seconds + "\\b");
                assertThat(channel.basicGet("old", true).getEnvelope().isRedeliver()).isFalse();
            }
            ManagementClient.await(
                    "the head has its publish time", () -> headTimestamp(client) > 3_000);
        }
    }

    private static long headTimestamp(ManagementClient client) throws Exception {
        return client.get("queues/%2F/old").path("head_message_timestamp").asLong();
    }

    private static String scrape(AmqpBroker from) throws Exception {
        int port = from.broker().port("amqp-prometheus");
        try (var in =
                URI.create("http://127.0.0.1:" + port + "/metrics/per-object")
                        .toURL()
                        .openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
