// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.tests.cluster.SingleNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** What exporters, dashboards and RabbitMQ's own tools read, beside a client that makes it. */
class MonitoringTest {
    private static final Pattern SAMPLE =
            Pattern.compile(
                    "[a-zA-Z_:][\\w:]*(\\{(\\w+=\"([^\"\\\\]|\\\\.)*\",?)*})? -?[\\d.E+-]+");

    private static AmqpBroker broker;
    private static ManagementClient api;
    private static Connection connection;

    /** Of a quorum queue with ten messages of four bytes, three are with a consumer. */
    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
        api = new ManagementClient(broker);
        api.expect(
                201,
                "PUT",
                "policies/%2F/cap",
                "{'pattern': '^orders$', 'definition': {'delivery-limit': 7}}");
        connection = broker.connect();
        Channel channel = connection.createChannel();
        channel.queueDeclare("orders", true, false, false, Map.of("x-queue-type", "quorum"));
        channel.confirmSelect();
        for (int i = 0; i < 10; i++) {
            channel.basicPublish("", "orders", null, "four".getBytes(UTF_8));
        }
        channel.basicPublish("", "nowhere", null, new byte[5_000]);
        channel.waitForConfirmsOrDie(10_000);
        channel.basicQos(3);
        CountDownLatch got = new CountDownLatch(3);
        channel.basicConsume(
                "orders",
                false,
                "eater",
                false,
                true,
                Map.of("x-priority", 5),
                (_, _) -> got.countDown(),
                _ -> {});
        assertThat(got.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        api.close();
        broker.close();
    }

    @Test
    void queuesTellTheirPolicyBytesAndFlow() throws Exception {
        JsonNode queue = api.get("queues/%2F/orders");
        assertThat(queue.path("policy").asText()).isEqualTo("cap");
        assertThat(queue.path("effective_policy_definition").path("delivery-limit").asInt())
                .isEqualTo(7);
        assertThat(queue.path("delivery_limit").asInt()).isEqualTo(7);
        assertThat(queue.path("message_bytes_ready").asInt()).isEqualTo(28);
        assertThat(queue.path("message_bytes_unacknowledged").asInt()).isEqualTo(12);
        assertThat(queue.path("message_stats").path("publish").asInt()).isEqualTo(10);
        assertThat(queue.path("message_stats").path("deliver").asInt()).isEqualTo(3);
        assertThat(queue.path("message_stats").path("deliver_details").has("rate")).isTrue();
        ManagementClient.await(
                "the queue is idle", () -> api.get("queues/%2F/orders").has("idle_since"));
        assertThat(api.get("queues/%2F/orders").path("idle_since").asText()).startsWith("2");
        assertThat(queue.path("exclusive_consumer_tag").asText()).isEqualTo("eater");
    }

    @Test
    void channelsAndConsumersTellWhatTheyAskedFor() throws Exception {
        JsonNode consumer = api.get("consumers").get(0);
        assertThat(consumer.path("active").asBoolean()).isTrue();
        assertThat(consumer.path("exclusive").asBoolean()).isTrue();
        assertThat(consumer.path("prefetch_count").asInt()).isEqualTo(3);
        assertThat(consumer.path("arguments").path("x-priority").asInt()).isEqualTo(5);
        assertThat(consumer.path("consumer_timeout").asInt()).isEqualTo(1_800_000);
        JsonNode channel = api.get("channels").get(0);
        assertThat(channel.path("messages_unconfirmed").asInt()).isZero();
        assertThat(channel.path("message_stats").path("publish").asInt()).isEqualTo(11);
        assertThat(channel.path("message_stats").path("confirm").asInt()).isEqualTo(11);
        assertThat(api.get("connections").get(0).path("recv_oct").asInt()).isGreaterThan(5_000);
    }

    /** What rabbitmqadmin v2 and NServiceBus cannot do without. */
    @Test
    void nodesAndFeaturesAreWhatToolsExpect() throws Exception {
        JsonNode node = api.get("nodes").get(0);
        for (String number :
                new String[] {"run_queue", "fd_total", "proc_total", "uptime", "processors"}) {
            assertThat(node.path(number).isIntegralNumber()).as(number).isTrue();
        }
        assertThat(node.path("fd_used").asLong()).isBetween(1L, node.path("fd_total").asLong());
        assertThat(node.path("rates_mode").asText()).isEqualTo("basic");
        assertThat(node.path("enabled_plugins").toString()).contains("rabbitmq_management");
        JsonNode overview = api.get("overview");
        assertThat(overview.path("disable_stats").isBoolean()).isTrue();
        assertThat(overview.path("churn_rates").path("queue_created").asInt()).isEqualTo(1);
        assertThat(overview.path("queue_totals").path("messages_details").has("rate")).isTrue();
        assertThat(api.get("feature-flags").findValuesAsText("name")).contains("quorum_queue");
    }

    private static HttpResponse<String> scrape(String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI uri =
                    URI.create(
                            "http://127.0.0.1:" + broker.broker().port("amqp-prometheus") + path);
            return http.send(
                    HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private static Map<String, Double> metrics(String path) throws Exception {
        Map<String, Double> samples = new HashMap<>();
        for (String line : scrape(path).body().split("\n")) {
            if (!line.startsWith("# ")) {
                assertThat(line).matches(SAMPLE);
                int space = line.lastIndexOf(' ');
                Double before =
                        samples.put(
                                line.substring(0, space),
                                Double.valueOf(line.substring(space + 1)));
                assertThat(before).as(line).isNull();
            }
        }
        return samples;
    }

    @Test
    void dashboardsFill() throws Exception {
        Map<String, Double> all = metrics("/metrics");
        String quorum = "{protocol=\"amqp091\",queue_type=\"rabbit_quorum_queue\"}";
        assertThat(all)
                .containsEntry("rabbitmq_queue_messages_ready", 7.0)
                .containsEntry("rabbitmq_queue_messages_unacked", 3.0)
                .containsEntry("rabbitmq_connections", 1.0)
                .containsEntry("rabbitmq_queues_created_total", 1.0)
                .containsEntry("rabbitmq_global_publishers{protocol=\"amqp091\"}", 1.0)
                .containsEntry(
                        "rabbitmq_global_messages_received_total{protocol=\"amqp091\"}", 11.0)
                .containsEntry(
                        "rabbitmq_global_messages_unroutable_dropped_total{protocol=\"amqp091\"}",
                        1.0)
                .containsEntry("rabbitmq_global_messages_delivered_total" + quorum, 3.0)
                .containsEntry(
                        "rabbitmq_message_size_bytes_bucket{protocol=\"amqp091\",le=\"100.0\"}",
                        10.0)
                .containsEntry(
                        "rabbitmq_message_size_bytes_bucket{protocol=\"amqp091\",le=\"1e+06\"}",
                        11.0);
        assertThat(all.keySet().toString())
                .contains("rabbitmq_build_info{", "rabbitmq_endpoint=\"aggregated\"");
    }

    @Test
    void queuesAndFamiliesCanBeChosen() throws Exception {
        String queue = "{vhost=\"/\",queue=\"orders\"}";
        assertThat(metrics("/metrics/per-object"))
                .containsEntry("rabbitmq_queue_messages_bytes" + queue, 40.0);
        assertThat(metrics("/metrics/detailed?family=queue_coarse_metrics&queue=%5Eord"))
                .containsEntry("rabbitmq_detailed_queue_messages_ready" + queue, 7.0)
                .hasSize(5);
        assertThat(metrics("/metrics/detailed?family=queue_coarse_metrics&vhost=other")).hasSize(2);
        assertThat(scrape("/metrics/detailed?queue=%28").statusCode()).isEqualTo(400);
        assertThat(scrape("/other").statusCode()).isEqualTo(404);
    }

    @Test
    @SingleNode("It takes a port away from the broker")
    void clientsAreServedWhereThePortOfMetricsIsTaken(@TempDir Path data) throws Exception {
        InetAddress here = InetAddress.getByName("127.0.0.1");
        try (ServerSocket taken = new ServerSocket(0, 1, here);
                AmqpBroker other =
                        AmqpBroker.start(
                                AmqpBroker.builder(data)
                                        .port("amqp-prometheus", taken.getLocalPort()));
                Connection client = other.connect()) {
            assertThat(client.isOpen()).isTrue();
        }
    }
}
