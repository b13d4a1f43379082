// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;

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
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** RabbitMQ's management API, beside clients that feel what it does. */
class ManagementTest {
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

    @Test
    @SingleNode("It takes a port away from the broker")
    void noClientIsLetInWhereItsPortIsTaken(@TempDir Path data) throws Exception {
        InetAddress here = InetAddress.getByName("127.0.0.1");
        try (ServerSocket its = new ServerSocket(0, 1, here);
                ServerSocket clients = new ServerSocket(0, 1, here);
                AmqpBroker broken =
                        AmqpBroker.start(
                                AmqpBroker.builder(data)
                                        .port("amqp-management", its.getLocalPort())
                                        .port("amqp", clients.getLocalPort()))) {
            assertThat(broken.broker().plugins().status("protocol-amqp").reason())
                    .as("the first that it could not open")
                    .contains("listeners.amqp-management.port");
        }
    }

    @Test
    void declaresBindsAndDeletes() throws Exception {
        api.expect(201, "PUT", "exchanges/%2F/orders", "{'type': 'topic'}");
        api.expect(204, "PUT", "exchanges/%2F/orders", "{'type': 'topic'}");
        api.refused(
                400,
                "inequivalent arg 'type' for exchange 'orders' in vhost '/'",
                "PUT",
                "exchanges/%2F/orders",
                "{'type': 'direct'}");
        String quorum = "{'durable': true, 'arguments': {'x-queue-type': 'quorum'}}";
        api.expect(201, "PUT", "queues/%2F/first", quorum);
        api.expect(201, "POST", "bindings/%2F/e/orders/q/first", "{'routing_key': 'a.*'}");
        JsonNode bindings = api.get("bindings/%2F/e/orders/q/first");
        assertThat(bindings).hasSize(1);
        assertThat(bindings.get(0).path("properties_key").asText()).isEqualTo("a.%2A");

        try (Connection connection = broker.connect();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.basicPublish("orders", "a.b", null, "one".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(10_000);
        }
        JsonNode queue = api.get("queues/%2F/first");
        assertThat(queue.path("messages").asInt()).isEqualTo(1);
        assertThat(queue.path("type").asText()).isEqualTo("quorum");
        assertThat(queue.path("arguments").path("x-queue-type").asText()).isEqualTo("quorum");

        api.refused(400, "in use", "DELETE", "exchanges/%2F/orders?if-unused=true", "");
        api.refused(400, "not empty", "DELETE", "queues/%2F/first?if-empty=true", "");
        api.expect(204, "DELETE", "queues/%2F/first/contents", "");
        assertThat(api.get("queues/%2F/first").path("messages").asInt()).isZero();
        api.expect(204, "DELETE", "bindings/%2F/e/orders/q/first/a.%252A", "");
        assertThat(api.get("bindings/%2F/e/orders/q/first")).isEmpty();
        api.expect(204, "DELETE", "queues/%2F/first", "");
        api.expect(404, "GET", "queues/%2F/first", "");
        api.expect(404, "DELETE", "queues/%2F/first", "");
        api.expect(204, "DELETE", "exchanges/%2F/orders", "");
    }

    @Test
    void publishesAndFetches() throws Exception {
        api.expect(201, "PUT", "queues/%2F/letters", "{}");
        String message =
                "{'properties': {'delivery_mode': 2, 'headers': {'n': 7}}, 'routing_key': '%s',"
                        + " 'payload': 'aGVsbG8=', 'payload_encoding': 'base64'}";
        JsonNode routed =
                api.post("exchanges/%2F/amq.default/publish", message.formatted("letters"));
        assertThat(routed.path("routed").asBoolean()).isTrue();
        JsonNode lost = api.post("exchanges/%2F/amq.default/publish", message.formatted("nobody"));
        assertThat(lost.path("routed").asBoolean()).isFalse();

        String get = "{'count': 5, 'ackmode': '%s', 'encoding': 'auto'}";
        JsonNode seen = api.post("queues/%2F/letters/get", get.formatted("ack_requeue_true"));
        assertThat(seen).hasSize(1);
        assertThat(seen.get(0).path("payload").asText()).isEqualTo("hello");
        assertThat(seen.get(0).path("properties").path("headers").path("n").asInt()).isEqualTo(7);
        JsonNode taken = api.post("queues/%2F/letters/get", get.formatted("ack_requeue_false"));
        assertThat(taken).hasSize(1);
        assertThat(taken.get(0).path("redelivered").asBoolean()).isTrue();
        assertThat(api.post("queues/%2F/letters/get", get.formatted("ack_requeue_false")))
                .isEmpty();
        assertThat(api.get("aliveness-test/%2F").path("status").asText()).isEqualTo("ok");
    }

    @Test
    @SingleNode("A relayed connection shows the active node's port")
    void showsConnectionsAndClosesThem() throws Exception {
        Connection connection = broker.factory().newConnection("worker-7");
        BlockingQueue<ShutdownSignalException> ends = new LinkedBlockingQueue<>();
        connection.addShutdownListener(ends::add);
        Channel channel = connection.createChannel();
        String queue = channel.queueDeclare().getQueue();
        channel.basicConsume(queue, false, "eater", (_, _) -> {}, _ -> {});

        JsonNode row = named(api.get("connections"), "worker-7");
        String name = row.path("name").asText();
        assertThat(name).endsWith(" -> 127.0.0.1:" + broker.broker().port("amqp"));
        assertThat(row.path("channels").asInt()).isEqualTo(1);
        assertThat(api.get("connections/" + encoded(name) + "/channels")).hasSize(1);
        assertThat(api.get("consumers/%2F").findValuesAsText("consumer_tag")).contains("eater");

        api.expect(204, "DELETE", "connections/" + encoded(name), "");
        ShutdownSignalException end = ends.poll(10, TimeUnit.SECONDS);
        assertThat(end).hasMessageContaining("reply-code=320").hasMessageContaining("management");
        assertThatThrownBy(connection::createChannel).isInstanceOf(AlreadyClosedException.class);
        api.expect(404, "DELETE", "connections/" + encoded(name), "");
    }

    private static JsonNode named(JsonNode connections, String name) {
        for (JsonNode row : connections) {
            if (row.path("client_properties").path("connection_name").asText().equals(name)) {
                return row;
            }
        }
        throw new AssertionError(name + " is not in " + connections);
    }

    private static String encoded(String segment) {
        return segment.replace(" ", "%20").replace(">", "%3E").replace(":", "%3A");
    }

    @Test
    void listsByPageColumnAndOrder() throws Exception {
        for (String name : List.of("page-b", "page-c", "page-a")) {
            api.expect(201, "PUT", "queues/%2F/" + name, "{}");
        }
        JsonNode page = api.get("queues/%2F?page=2&page_size=2&name=page-&sort=name&columns=name");
        assertThat(page.path("filtered_count").asInt()).isEqualTo(3);
        assertThat(page.path("page_count").asInt()).isEqualTo(2);
        assertThat(page.path("items")).hasToString("[{\"name\":\"page-c\"}]");
        api.expect(400, "GET", "queues/%2F?page=9&name=page-", "");
    }

    @Test
    void aVirtualHostIsAWorldOfItsOwn() throws Exception {
        api.expect(201, "PUT", "vhosts/shop%2Feu", "{'description': 'Europe'}");
        api.expect(204, "PUT", "vhosts/shop%2Feu", "{}");
        assertThat(api.get("vhosts/shop%2Feu").path("description").asText()).isEqualTo("Europe");
        var factory = broker.factory();
        factory.setVirtualHost("shop/eu");
        Connection connection = factory.newConnection();
        BlockingQueue<ShutdownSignalException> ends = new LinkedBlockingQueue<>();
        connection.addShutdownListener(ends::add);
        Channel channel = connection.createChannel();
        channel.queueDeclare("only-here", true, false, false, null);
        channel.confirmSelect();
        channel.basicPublish("", "only-here", null, "x".getBytes(UTF_8));
        channel.waitForConfirmsOrDie(10_000);
        GetResponse got = channel.basicGet("only-here", true);
        assertThat(got.getBody()).asString(UTF_8).isEqualTo("x");
        api.expect(404, "GET", "queues/%2F/only-here", "");
        assertThat(api.get("queues/shop%2Feu").findValuesAsText("name")).contains("only-here");

        api.expect(204, "DELETE", "vhosts/shop%2Feu", "");
        assertThat(ends.poll(10, TimeUnit.SECONDS)).hasMessageContaining("reply-code=320");
        api.expect(404, "GET", "vhosts/shop%2Feu", "");
        assertThatThrownBy(factory::newConnection).hasStackTraceContaining("shop/eu");
    }

    @Test
    void limitsHold() throws Exception {
        api.expect(201, "PUT", "vhosts/small", "{}");
        api.expect(204, "PUT", "vhost-limits/small/max-queues", "{'value': 1}");
        api.expect(204, "PUT", "vhost-limits/small/max-connections", "{'value': 1}");
        assertThat(api.get("vhost-limits/small").get(0).path("value").path("max-queues").asInt())
                .isEqualTo(1);
        var factory = broker.factory();
        factory.setVirtualHost("small");
        for (int i = 0; i < 3; i++) { // each makes room when it goes
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("one", true, false, false, null);
                assertThatThrownBy(() -> channel.queueDeclare("two", true, false, false, null))
                        .hasStackTraceContaining("queue limit in vhost 'small' (1) is reached");
                assertThatThrownBy(factory::newConnection)
                        .hasStackTraceContaining("connection limit (1) is reached");
            }
        }
        api.expect(204, "DELETE", "vhost-limits/small/max-connections", "");
        try (Connection first = factory.newConnection();
                Connection second = factory.newConnection()) {
            assertThat(first.isOpen() && second.isOpen()).isTrue();
        }
        api.expect(204, "DELETE", "vhosts/small", "");
        assertThat(api.get("vhost-limits")).isEmpty();
    }

    @Test
    void tellsHowTheBrokerIs() throws Exception {
        JsonNode overview = api.get("overview");
        assertThat(overview.path("object_totals").path("exchanges").asInt()).isPositive();
        assertThat(overview.path("message_stats").path("publish").isIntegralNumber()).isTrue();
        assertThat(api.get("whoami").path("tags").get(0).asText()).isEqualTo("administrator");
        String node = api.get("nodes").get(0).path("name").asText();
        assertThat(api.get("nodes/" + node).path("running").asBoolean()).isTrue();
        for (String check :
                List.of(
                        "alarms",
                        "virtual-hosts",
                        "node-is-quorum-critical",
                        "protocol-listener/amqp091",
                        "port-listener/" + broker.broker().port("amqp"))) {
            assertThat(api.get("health/checks/" + check).path("status").asText()).isEqualTo("ok");
        }
        api.expect(503, "GET", "health/checks/port-listener/1", "");
    }

    @Test
    void keepsWhatTheWholeClusterShares() throws Exception {
        String id = api.get("cluster-name").path("name").asText();
        api.expect(204, "PUT", "cluster-name", "{'name': 'harbour'}");
        assertThat(api.get("cluster-name").path("name").asText()).isEqualTo("harbour");
        assertThat(api.get("overview").path("cluster_name").asText()).isEqualTo("harbour");
        try (Connection connection = broker.connect()) {
            assertThat(connection.getServerProperties().get("cluster_name")).hasToString("harbour");
        }
        String any = "{'value':{'berths':[1,2.5,true,null,{'deep':'yes'}]}}";
        api.expect(201, "PUT", "global-parameters/plan", any);
        api.expect(204, "PUT", "global-parameters/plan", any);
        assertThat(api.get("global-parameters/plan"))
                .hasToString(any.replace("{'value'", "{'name':'plan','value'").replace('\'', '"'));
        JsonNode all = api.get("global-parameters");
        assertThat(all.findValuesAsText("name")).containsExactly("cluster_name", "plan");

        JsonNode exported = api.get("definitions").path("global_parameters");
        assertThat(exported).isEqualTo(all);
        api.expect(204, "DELETE", "global-parameters/plan", "");
        api.refused(404, "Not Found", "DELETE", "global-parameters/plan", "");
        api.expect(204, "POST", "definitions", "{'global_parameters': " + exported + "}");
        assertThat(api.get("global-parameters")).isEqualTo(all);
        api.expect(204, "DELETE", "global-parameters/cluster_name", "");
        assertThat(api.get("cluster-name").path("name").asText()).isEqualTo(id);
    }

    @Test
    void refusesWithAReason() throws Exception {
        api.refused(404, "Not Found", "GET", "nothing", "");
        api.refused(404, "Not Found", "GET", "queues/nowhere", "");
        api.refused(400, "not_json", "PUT", "queues/%2F/x", "{");
        api.refused(400, "exchange type 'x'", "PUT", "exchanges/%2F/x", "{'type': 'x'}");
        api.refused(404, "no queue 'x'", "POST", "bindings/%2F/e/amq.topic/q/x", "{}");
        api.refused(405, "GET", "POST", "overview", "");
        api.refused(501, "not served", "POST", "rebalance/queues", "{}");
        api.refused(400, "component shovel not found", "PUT", "parameters/shovel/%2F/x", "{}");
        try (ManagementClient stranger = new ManagementClient(broker, "eve", "x")) {
            stranger.refused(401, "Login failed", "GET", "overview", "");
        }
    }

    @Test
    void aBrowserGetsAPageThatSaysWhereTheConsoleIs() throws Exception {
        URI root = URI.create("http://127.0.0.1:" + broker.broker().port("amqp-management") + "/");
        try (HttpClient browser = HttpClient.newHttpClient()) {
            HttpResponse<String> page =
                    browser.send(
                            HttpRequest.newBuilder(root).build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(page.statusCode()).isEqualTo(200);
            assertThat(page.headers().firstValue("Content-Type"))
                    .hasValue("text/html; charset=utf-8");
            assertThat(page.body()).contains("<code>mortise console</code>");
        }
    }
}
