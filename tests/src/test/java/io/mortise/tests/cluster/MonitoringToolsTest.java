// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.broker.Broker;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.SharedFixture;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Tests what the monitoring tools of Kafka and RabbitMQ learn when they ask every node. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
class MonitoringToolsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MANAGEMENT = "amqp-management";
    private static final String QUORUM_CHECK = "health/checks/node-is-quorum-critical";
    private static final int MESSAGES = 10;

    private final HttpClient http = HttpClient.newHttpClient();

    /** The first of three consecutive ports, for the listeners that advertise another one. */
    private final Map<String, Integer> firstPorts =
            Map.of("balanced", FreePorts.range(3), "metrics", FreePorts.range(3));

    private EmbeddedCluster cluster;

    @RegisterExtension final SharedFixture fixture = new SharedFixture(this::start, this::stop);

    private void start(Path folder) throws Exception {
        // All nodes advertise the same address for these, as they do behind a load balancer.
        String config =
                """
                listeners:
                  balanced: {protocol: kafka, advertised: '127.0.0.1:%d'}
                  metrics: {protocol: amqp-prometheus, advertised: '127.0.0.1:%d'}
                """
                        .formatted(FreePorts.next(), FreePorts.next());
        cluster =
                new EmbeddedCluster(
                                folder,
                                config,
                                (id, builder) ->
                                        firstPorts.forEach(
                                                (name, first) -> builder.port(name, first + id)))
                        .start();
        cluster.awaitInSync();
        try (Connection connection = cluster.amqp();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.queueDeclare("jobs", true, false, false, Map.of("x-queue-type", "quorum"));
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", "jobs", null, new byte[1]);
            }
            channel.waitForConfirmsOrDie();
        }
        Await.until(
                "the figures of all nodes",
                () ->
                        cluster.active().broker().otherMembers().stream()
                                .allMatch(it -> it.resources() != null));
    }

    private void stop() {
        cluster.close();
    }

    @AfterAll
    void closeClient() {
        http.close();
    }

    @Test
    void onlyTheCoordinatorsAddressListsAGroup() throws Exception {
        cluster.createTopic("orders", Map.of());
        try (Admin admin = cluster.admin()) {
            admin.alterConsumerGroupOffsets(
                            "billing",
                            Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            assertThat(admin.listGroups().all().get())
                    .map(GroupListing::groupId)
                    .containsExactly("billing");
        }
        assertListedByTheCoordinator(
                new ListGroupsRequest.Builder(new ListGroupsRequestData()).build(),
                it -> ((ListGroupsResponse) it).data().groups());
    }

    @Test
    void onlyTheCoordinatorsAddressListsATransaction() throws Exception {
        try (var producer = cluster.producer(Map.of("transactional.id", "till"))) {
            producer.initTransactions();
        }
        assertListedByTheCoordinator(
                new ListTransactionsRequest.Builder(new ListTransactionsRequestData()).build(),
                it -> ((ListTransactionsResponse) it).data().transactionStates());
    }

    private void assertListedByTheCoordinator(
            AbstractRequest request, Function<AbstractResponse, List<?>> listed)
            throws IOException {
        int active = cluster.awaitActive();
        for (int id : EmbeddedCluster.NODES) {
            assertThat(listed.apply(send(port(id, "kafka"), request)))
                    .hasSize(id == active ? 1 : 0);
            assertThat(listed.apply(send(port(id, "balanced"), request))).hasSize(1);
        }
    }

    @Test
    void eachNodeReportsItselfAndOnlyTheActiveOneTheQueues() throws Exception {
        int active = cluster.awaitActive();
        String detailed =
                "/metrics/detailed?family=queue_coarse_metrics&family=node_coarse_metrics";
        for (String path : List.of("/metrics", "/metrics/per-object", detailed)) {
            for (int id : EmbeddedCluster.NODES) {
                String metrics = get(id, "metrics", path, 200);
                assertThat(metrics)
                        .contains("rabbitmq_node=\"mortise@" + id + "\"")
                        .containsPattern("disk_space_available_bytes [1-9]");
                assertThat(
                                metrics.lines()
                                        .filter(
                                                it ->
                                                        it.matches(
                                                                "rabbitmq_(detailed_)?queue_messages_ready["
                                                                    + " {].*")))
                        .hasSize(id == active ? 1 : 0)
                        .allMatch(it -> it.endsWith(" " + MESSAGES));
            }
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theManagementApiFollowsTheLossOfANode() throws Exception {
        int active = cluster.awaitActive();
        int stopped = cluster.passive();
        int other = 3 - active - stopped;
        String name = "mortise@" + stopped;
        for (int id : EmbeddedCluster.NODES) {
            assertThat(api(id, QUORUM_CHECK, 200).has("reason")).isFalse();
            api(id, "health/checks/alarms", 200);
            api(id, "health/checks/local-alarms", 200);
        }
        assertThat(api(other, "nodes", 200))
                .hasSize(3)
                .allMatch(
                        it ->
                                it.path("running").asBoolean()
                                        && it.path("disk_free").asLong() > 0
                                        && it.path("mem_used").asLong() > 0);

        cluster.stop(stopped);
        Broker broker = cluster.active().broker();
        Await.until(
                "the node to be missed",
                () ->
                        !broker.replicas().inSync().contains(stopped)
                                && !broker.otherMembers().stream()
                                        .allMatch(Broker.Member::reachable));

        for (int id : List.of(active, other)) {
            assertThat(api(id, QUORUM_CHECK, 503).path("queues").findValuesAsText("name"))
                    .containsExactly("jobs");
        }
        assertThat(api(other, "nodes", 200))
                .filteredOn(it -> !it.path("running").asBoolean())
                .map(it -> it.path("name").asText())
                .containsExactly(name);
        assertThat(api(other, "nodes/" + name, 200).has("disk_free")).isFalse();
        api(other, "nodes/mortise@3", 404);
        api(other, "healthchecks/node/" + name, 503);
        assertThat(api(other, "vhosts/%2F", 200).path("cluster_state").path(name).asText())
                .isEqualTo("nodedown");
        JsonNode queue = api(other, "queues/%2F/jobs", 200);
        assertThat(queue.path("members")).hasSize(3);
        assertThat(queue.path("online")).map(JsonNode::asText).hasSize(2).doesNotContain(name);
    }

    private static AbstractResponse send(int port, AbstractRequest request) throws IOException {
        var header = new RequestHeader(request.apiKey(), request.version(), "exporter", 1);
        byte[] bytes = Utils.toArray(request.serializeWithHeader(header));
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(bytes.length);
            out.write(bytes);
            var in = new DataInputStream(socket.getInputStream());
            AbstractResponse response =
                    AbstractResponse.parseResponse(
                            ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
            assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
            return response;
        }
    }

    private JsonNode api(int node, String path, int status) throws Exception {
        return JSON.readTree(get(node, MANAGEMENT, "/api/" + path, status));
    }

    private String get(int node, String listener, String path, int status) throws Exception {
        String guest = Base64.getEncoder().encodeToString("guest:guest".getBytes(UTF_8));
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port(node, listener) + path))
                        .header("Authorization", "Basic " + guest)
                        .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(status);
        return response.body();
    }

    private int port(int node, String listener) {
        Await.until(
                "the listener " + listener,
                () ->
                        cluster.node(node).endpoints().stream()
                                .anyMatch(it -> it.listener().equals(listener)));
        Integer first = firstPorts.get(listener);
        return first == null ? cluster.node(node).port(listener) : first + node;
    }
}
