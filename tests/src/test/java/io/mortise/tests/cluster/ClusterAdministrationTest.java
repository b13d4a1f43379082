// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.listener.Programs;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests the listener {@code admin} of the nodes that are not active, with HTTP clients. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
class ClusterAdministrationTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String NOBODY = "";
    private static final String PASSWORD = "a long password";

    /** May describe the broker. */
    private static final String WATCHER = basic("watcher", PASSWORD);

    /** May use topics from 127.0.0.1, and nothing else. */
    private static final String ANN = basic("ann", PASSWORD);

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> adminPorts = freePorts();
    private final List<Integer> sharedPorts = freePorts();
    private Path folder;
    private EmbeddedCluster cluster;

    private static List<Integer> freePorts() {
        return EmbeddedCluster.NODES.stream().map(_ -> FreePorts.next()).toList();
    }

    @RegisterExtension final SharedFixture fixture = new SharedFixture(this::start, this::stop);

    private void start(Path temporary) throws Exception {
        folder = temporary;
        new Certificates(folder).issue("server", Certificates.EC, 2);
        String config =
                """
                listeners:
                  https: {protocol: admin, tls: {certificate: @server.crt, key: @server.key}}
                  proxied: {protocol: admin, proxyProtocol: {from: [127.0.0.0/8]}}
                  only-on-$NODE: {protocol: admin}
                  shared-admin: {protocol: admin}
                  shared-mqtt: {protocol: mqtt}
                """
                                .replace("@", folder + "/")
                        + QuickPasswords.CONFIG;
        cluster =
                new EmbeddedCluster(
                                folder,
                                config,
                                (id, builder) ->
                                        builder.plugins(
                                                        "storage-segment",
                                                        "auth-builtin",
                                                        "protocol-mqtt",
                                                        "admin-http",
                                                        "admin-console")
                                                .port("admin", adminPorts.get(id))
                                                .port("shared-admin", sharedPorts.get(id))
                                                .port("shared-mqtt", sharedPorts.get(id)))
                        .withKey()
                        .withStableLeader();

        cluster.start(0);
        awaitStatus(200, 0, "/health/live", NOBODY);
        assertThat(json(get(0, "/health/ready", NOBODY), 503).path("role").asText())
                .isEqualTo("opening");
        assertThat(get(0, "/metrics", token(0)).body()).contains("mortise_broker_ready 0");

        json(get(0, "/health/in-sync", NOBODY), 503);
        cluster.start(1);
        cluster.start(2);
        awaitAllReady();
        for (int id : EmbeddedCluster.NODES) {
            awaitStatus(200, id, "/health/in-sync", NOBODY);
        }
        Await.until(
                "the latest feature level",
                () ->
                        cluster.status(0).path("featureLevel").asInt()
                                == FeatureLevel.LATEST.number());
        int node = cluster.passive();
        for (String user : List.of("watcher", "ann")) {
            String body = "{\"password\": \"" + PASSWORD + "\"}";
            json(call(node, "PUT", "/api/v1/users/" + user, token(node), body), 200);
        }
        cluster.command(
                node, "acl add --user watcher --resource cluster --operation describe broker");
        cluster.command(node, "acl add --user ann --host 127.0.0.1 --operation all *");
        for (int id : EmbeddedCluster.NODES) {
            awaitStatus(200, id, "/metrics", WATCHER);
        }
    }

    private void stop() {
        cluster.close();
    }

    @AfterAll
    void closeClient() {
        http.close();
    }

    @Test
    void eachNodeReportsItsOwnHealthMetricsAndStatus() {
        int active = cluster.awaitActive();
        for (int id : EmbeddedCluster.NODES) {
            assertThat(json(get(id, "/health/ready", NOBODY), 200).path("role").asText())
                    .isEqualTo(id == active ? "active" : "passive");
            for (String caller : List.of(token(id), WATCHER)) {
                // A forwarded request in between must not change who answers the next one.
                json(get(id, "/api/v1/me", caller), 200);
                assertThat(json(get(id, "/api/v1/cluster", caller), 200).at("/node/id").asInt(-1))
                        .isEqualTo(id);
                String metrics = get(id, "/metrics", caller).body();
                assertThat(metrics)
                        .contains(
                                "mortise_broker_ready 1", "mortise_partition_directory_free_bytes");
                assertThat(metrics.contains("mortise_mqtt_")).isEqualTo(id == active);
            }
        }
    }

    @Test
    void aPassiveNodeRefusesWhatTheActiveOneRefuses() {
        for (int id : EmbeddedCluster.NODES) {
            for (String path : List.of("/metrics", "/api/v1/cluster", "/api/v1/audit")) {
                json(get(id, path, NOBODY), 401);
                json(get(id, path, "Bearer " + "x".repeat(43)), 401);
                json(get(id, path, ANN), 403);
            }
            json(get(id, "/metrics", basic("stranger", PASSWORD)), 401);
            json(createTopic(id, "forbidden", WATCHER), 403);
        }
    }

    @Test
    void aPassiveNodesTokenWorksOnlyOnThatNode() {
        int passive = cluster.passive();

        json(createTopic(passive, "by-token", token(passive)), 200);

        for (int id : EmbeddedCluster.NODES) {
            json(get(id, "/api/v1/topics/by-token", token(passive)), id == passive ? 200 : 401);
        }
    }

    @Test
    void theActiveNodeAuditsTheCallerAndAppliesRulesToItsAddress() throws IOException {
        int passive = cluster.passive();
        json(createTopic(passive, "by-ann", ANN), 200);
        String body = "{\"name\": \"from-afar\"}";
        String request =
                "PROXY TCP4 203.0.113.7 127.0.0.1 40000 80\r\n"
                        + "POST /api/v1/topics HTTP/1.1\r\nHost: broker\r\n"
                        + "Authorization: %s\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(ANN, body.length(), body);

        assertThat(exchange(cluster.node(passive).port("proxied"), request))
                .startsWith("HTTP/1.1 403");

        int active = cluster.awaitActive();
        assertThat(
                        json(get(active, "/api/v1/audit", token(active)), 200)
                                .findParents("user")
                                .stream()
                                .filter(it -> it.path("user").asText().equals("ann"))
                                .map(it -> it.path("address").asText() + " " + it.path("status")))
                .contains("127.0.0.1 200", "203.0.113.7 403");
    }

    @Test
    void aLoginWorksOnEveryNodeUntilItEnds() {
        int passive = cluster.passive();
        json(logIn(passive, "watcher", "wrong"), 401);

        String session = session(passive, "watcher");

        for (int id : EmbeddedCluster.NODES) {
            assertThat(json(get(id, "/api/v1/me", session), 200).path("user").asText())
                    .isEqualTo("watcher");
            assertThat(json(get(id, "/api/v1/cluster", session), 200).at("/replication/members"))
                    .hasSize(3);
        }
        json(call(passive, "POST", "/api/v1/logout", session, "{}"), 200);
        json(get(passive, "/api/v1/cluster", session), 401);
    }

    @Test
    void theConsolesLinkNamesTheNodeThatPrintedIt() {
        int passive = cluster.passive();

        assertThat(cluster.command(passive, "console"))
                .contains(":" + adminPorts.get(passive) + "/#token=");
        assertThat(get(passive, "/", NOBODY).body()).contains("<html");
    }

    @Test
    void aLargeBodyAnEventStreamAndMqttOverWebSocketAreRelayed() throws Exception {
        int passive = cluster.passive();
        json(createTopic(passive, "live", ANN), 200);
        String padded = "{\"name\": \"padded\"" + " ".repeat(4 << 20) + "}";
        json(call(passive, "POST", "/api/v1/topics", ANN, padded), 200);
        HttpRequest follow =
                request(passive, "/api/v1/messages?topic=live", ANN)
                        .header("Accept", "text/event-stream")
                        .build();

        try (Stream<String> events = http.send(follow, BodyHandlers.ofLines()).body()) {
            publish(
                    mqtt(adminPorts.get(passive))
                            .webSocketConfig()
                            .serverPath("mqtt")
                            .applyWebSocketConfig(),
                    "live");

            assertThat(events.anyMatch(it -> it.contains("from a client"))).isTrue();
        }
    }

    @Test
    void aPassiveNodeTerminatesTls() throws Exception {
        int passive = cluster.passive();
        String curl =
                "curl -sS --cacert ca.crt -H @credentials https://localhost:"
                        + cluster.node(passive).port("https");
        Files.writeString(folder.resolve("credentials"), "Authorization: " + token(passive));

        assertThat(Programs.run(folder, curl + "/health/ready")).contains("\"role\":\"passive\"");
        assertThat(Programs.run(folder, curl + "/api/v1/me")).contains("\"owner\":true");
    }

    @Test
    void aSharedPortServesHttpAndRelaysOtherProtocols() throws IOException {
        int passive = cluster.passive();
        int port = sharedPorts.get(passive);

        publish(mqtt(port), "shared");

        assertThat(exchange(port, "GET /health/ready HTTP/1.1\r\n\r\n"))
                .contains("\"role\":\"passive\"");
        assertThat(
                        exchange(
                                port,
                                "GET /api/v1/me HTTP/1.1\r\nAuthorization: "
                                        + token(passive)
                                        + "\r\n\r\n"))
                .contains("\"owner\":true");
    }

    @Test
    void aRequestThatTheActiveNodeDoesNotAcceptGetsTheReason() throws IOException {
        int passive = cluster.passive();
        int port = cluster.node(passive).port("only-on-" + passive);

        assertThat(exchange(port, "GET /api/v1/me HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 503")
                .contains("does not serve the listener 'only-on-" + passive + "'");
    }

    @Test
    void aRequestMayArriveInPiecesOrBeMalformed() throws Exception {
        int port = adminPorts.get(cluster.passive());
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            socket.setTcpNoDelay(true);
            String request = "GET /api/v1/me HTTP/1.1\r\nAuthorization: " + ANN + "\r\n\r\n";
            for (byte next : request.getBytes(UTF_8)) {
                socket.getOutputStream().write(next);
                Thread.sleep(2);
            }
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .contains("\"ann\"");
        }
        assertThat(exchange(port, "no request\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(exchange(port, "GET / HTTP/1.1\r\nLong: " + "x".repeat(100_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void aPassiveNodeFollowsTheStopOfAnAuthenticator() {
        int passive = cluster.passive();

        cluster.command(passive, "plugin stop auth-builtin");
        try {
            awaitStatus(503, passive, "/metrics", WATCHER);
            awaitText(passive, "/metrics", "no authenticator is started");
        } finally {
            cluster.command(passive, "plugin start auth-builtin");
        }

        for (int id : EmbeddedCluster.NODES) {
            awaitStatus(200, id, "/metrics", WATCHER);
        }
        awaitAllReady();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void administrationContinuesAfterAFailoverAndMonitoringWithoutAMajority() throws Exception {
        cluster.awaitInSync();
        int first = cluster.awaitActive();
        String session = session(cluster.passive(), "watcher");
        cluster.stop(first);
        int second = cluster.awaitActive();
        int last = 3 - first - second;

        awaitStatus(200, last, "/health/ready", NOBODY);
        awaitStatus(200, last, "/api/v1/topics", token(last));
        json(createTopic(last, "after-failover", ANN), 200);
        json(get(last, "/api/v1/me", session), 401);
        assertThat(json(get(second, "/health/ready", NOBODY), 200).path("role").asText())
                .isEqualTo("active");
        awaitAlarm(last, "member-down");

        cluster.stop(last);

        // The active node reopens. Stopping it instead would start an election by its handover.
        awaitText(second, "/health/live", "\"role\":\"passive\"", "no-leader");
        awaitAlarm(second, "no-leader");
        json(get(second, "/health/live", NOBODY), 200);
        JsonNode health = json(get(second, "/health/ready", NOBODY), 503);
        assertThat(health.path("waitingFor").toString())
                .contains("no node of the cluster is active");
        assertThat(get(second, "/metrics", WATCHER).body()).contains("mortise_broker_ready 0");
        json(get(second, "/metrics", ANN), 403);
        assertThat(
                        json(get(second, "/api/v1/cluster", WATCHER), 200)
                                .at("/replication/active")
                                .asInt())
                .isEqualTo(-1);
        assertThat(get(second, "/", NOBODY).body()).contains("<html");
        long startNanos = System.nanoTime();
        for (var refused :
                List.of(
                        get(second, "/api/v1/topics", token(second)),
                        get(second, "/api/v1/cluster", session),
                        logIn(second, "ann", PASSWORD))) {
            assertThat(json(refused, 503).path("message").asText())
                    .contains("no node of the cluster is active");
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isLessThan(Duration.ofSeconds(5));

        cluster.start(first);
        cluster.start(last);

        awaitAllReady();
        for (int id : EmbeddedCluster.NODES) {
            awaitStatus(200, id, "/api/v1/topics/after-failover", token(id));
        }
    }

    private static Mqtt5ClientBuilder mqtt(int port) {
        return Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port);
    }

    private static void publish(Mqtt5ClientBuilder builder, String topic) {
        Mqtt5BlockingClient client = builder.buildBlocking();
        client.connectWith()
                .simpleAuth()
                .username("ann")
                .password(PASSWORD.getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("from a client".getBytes(UTF_8))
                .send();
        client.disconnect();
    }

    /** Sends raw bytes, and returns all that arrives until the node closes the connection. */
    private static String exchange(int port, String request) throws IOException {
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private void awaitAllReady() {
        EmbeddedCluster.NODES.forEach(id -> awaitStatus(200, id, "/health/ready", NOBODY));
    }

    private void awaitAlarm(int node, String alarm) {
        awaitText(node, "/metrics", "mortise_broker_alarms{alarm=\"" + alarm + "\"} 1");
    }

    private void awaitText(int node, String path, String... parts) {
        await(
                node,
                path,
                WATCHER,
                List.of(parts),
                it -> Stream.of(parts).allMatch(it.body()::contains));
    }

    private void awaitStatus(int status, int node, String path, String credentials) {
        await(node, path, credentials, status, it -> it.statusCode() == status);
    }

    private void await(
            int node,
            String path,
            String credentials,
            Object expected,
            Predicate<HttpResponse<String>> check) {
        Await.until(
                "%s from %s on node %d".formatted(expected, path, node),
                () -> {
                    try {
                        return check.test(get(node, path, credentials));
                    } catch (UncheckedIOException notListening) {
                        return false;
                    }
                });
    }

    private static String basic(String user, String password) {
        return "Basic "
                + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    private String token(int node) {
        try {
            return "Bearer " + Files.readString(cluster.data(node).resolve("admin.token")).strip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private String session(int node, String user) {
        return "Bearer " + json(logIn(node, user, PASSWORD), 200).path("session").asText();
    }

    private HttpResponse<String> logIn(int node, String user, String password) {
        String body = "{\"user\": \"%s\", \"password\": \"%s\"}".formatted(user, password);
        return call(node, "POST", "/api/v1/login", NOBODY, body);
    }

    private HttpResponse<String> createTopic(int node, String name, String credentials) {
        return call(node, "POST", "/api/v1/topics", credentials, "{\"name\": \"" + name + "\"}");
    }

    private HttpResponse<String> get(int node, String path, String credentials) {
        return send(request(node, path, credentials));
    }

    private HttpResponse<String> call(
            int node, String method, String path, String credentials, String body) {
        return send(request(node, path, credentials).method(method, BodyPublishers.ofString(body)));
    }

    private HttpRequest.Builder request(int node, String path, String credentials) {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + adminPorts.get(node) + path))
                        .timeout(Duration.ofSeconds(30));
        return credentials.isEmpty() ? request : request.header("Authorization", credentials);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /** Checks a response's status, and returns its body. */
    private static JsonNode json(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).as("%s: %s", response, response.body()).isEqualTo(status);
        try {
            return JSON.readTree(response.body());
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }
}
