// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Connection;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.plugin.Tokens;
import io.mortise.tests.tenants.Account.Device;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Users who are not stored, and so can share their name with another user. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class NamesakesTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private HttpServer service;
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", NamesakesTest::admit);
        service.start();
        String config =
                "plugins:\n  auth-http: {url: 'http://127.0.0.1:%d/', timeoutSeconds: 60, sendClientDetails: true}\n  "
                        .formatted(service.getAddress().getPort());
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "auth-http",
                                "admin-http",
                                "protocol-amqp",
                                "protocol-mqtt")
                        .config(config + QuickPasswords.SETTING)
                        .start();
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        broker.close();
        service.stop(0);
    }

    /** Admits MQTT clients to the tenant acme, and all others to the default tenant. */
    private static void admit(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String tenant =
                    Account.parse(request).required("protocol").asText().equals("mqtt")
                            ? "acme"
                            : "default";
            String groups = request.contains("grouped") ? "[\"guests\"]" : "[]";
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(
                            "{\"result\": \"allow\", \"tenant\": \"%s\", \"groups\": %s}"
                                    .formatted(tenant, groups)
                                    .getBytes(UTF_8));
        }
    }

    private int describeInAcme(String user, String topic) throws Exception {
        return new Account(user, "default")
                .http(
                        http,
                        broker.port("admin"),
                        "GET",
                        "/api/v1/topics/" + topic + "?tenant=acme",
                        "")
                .statusCode();
    }

    private void allow(String tenant, String user, String resource, String pattern) {
        asOwner(
                broker,
                200,
                "POST /rules?tenant=" + tenant,
                "{'principal': 'User:%s', 'resource': '%s', 'pattern': '%s'}"
                        .formatted(user, resource, pattern));
    }

    @Test
    void aUserOfDefaultDoesNotGetTheRulesOfItsNamesake() throws Exception {
        asOwner(broker, 200, "POST /topics?tenant=acme", "{'name': 'plant'}");
        allow("acme", "ann", "topic", "plant");
        assertThat(describeInAcme("ann", "plant")).as("before the other's login").isEqualTo(403);

        try (Device device = new Account("ann", "acme").mqtt(broker, "press")) {
            device.publish("plant/press", "private");
        }

        allow("default", "ann", "user", "@acme");
        assertThat(describeInAcme("ann", "plant")).as("even if it may enter").isEqualTo(403);
    }

    @Test
    void aUserOfDefaultDoesNotGetThePersonalTopicOfItsNamesake() throws Exception {
        asOwner(broker, 200, "POST /topics?tenant=acme", "{'name': 'of-eve'}");
        allow("acme", "*", "topic", "of-{user}");

        assertThat(describeInAcme("eve", "of-eve")).isEqualTo(403);
    }

    @Test
    void rulesThatAreMeantForAUserOfDefaultApplyToIt() throws Exception {
        asOwner(broker, 200, "POST /topics?tenant=acme", "{'name': 'lobby'}");
        new Account("stored", "default").create(broker, "none");
        allow("default", "admitted", "user", "@acme");
        allow("acme", "permitted", "cluster", "vhost");

        for (String user : List.of("stored", "admitted", "permitted")) {
            allow("acme", user, "topic", "lobby");
            assertThat(describeInAcme(user, "lobby")).as(user).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "                   | other   | 200",
                "                   | acme    | 403",
                ", tenantClaim: org | default | 403"
            })
    void aTokenEntersATenantOnlyIfNoLoginCanNameANamesake(
            @Nullable String claim, String tenantOfCertificates, int status, @TempDir Path data)
            throws Exception {
        String config =
                """
                listeners:
                  mqtt: {tls: {certificate: /c, key: /k, clients: /a, login: {tenant: %s}}, enabled: false}
                plugins:
                  auth-jwt: {secret: '%s'%s}
                """
                        .formatted(tenantOfCertificates, Tokens.SECRET, claim == null ? "" : claim);
        try (EmbeddedBroker node =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "auth-builtin", "auth-jwt", "admin-http")
                        .config(config)
                        .start()) {
            asOwner(node, 200, "POST /topics?tenant=acme", "{'name': 'plant'}");
            asOwner(
                    node,
                    200,
                    "POST /rules?tenant=acme",
                    "{'principal': 'User:tom', 'pattern': 'plant'}");
            String url =
                    "http://127.0.0.1:" + node.port("admin") + "/api/v1/topics/plant?tenant=acme";
            var request =
                    HttpRequest.newBuilder(URI.create(url))
                            .header(
                                    "Authorization",
                                    "Bearer " + Tokens.token("tom", 600, "\"org\":\"default\","));

            assertThat(http.send(request.build(), BodyHandlers.discarding()).statusCode())
                    .isEqualTo(status);
        }
    }

    /** The groups of an external user expire, and could then not restrict its dead letters. */
    @Test
    void theDenialOfAnExternalGroupRefusesADeadLetterRoute() throws Exception {
        String denial = "{'principal': '%s', 'effect': 'deny', 'pattern': 'wages'}";
        asOwner(broker, 200, "POST /rules", denial.formatted("Group:guests"));
        asOwner(broker, 200, "POST /rules", denial.formatted("User:single"));
        for (String user : List.of("single", "grouped")) {
            List.of("queue", "exchange", "topic").forEach(it -> allow("default", user, it, "*"));
        }
        Map<String, Object> route =
                Map.of("x-dead-letter-exchange", "amq.topic", "x-dead-letter-routing-key", "retry");

        try (Connection single = new Account("single", "default").amqp(broker);
                Connection grouped = new Account("grouped", "default").amqp(broker)) {
            single.createChannel().queueDeclare("first", true, false, false, route);
            assertThatThrownBy(
                            () ->
                                    grouped.createChannel()
                                            .queueDeclare("second", true, false, false, route))
                    .hasStackTraceContaining("is denied to read a topic");
        }
    }

    @Test
    void storingAUserDisconnectsTheExternalUserOfItsName() throws Exception {
        try (Device device = new Account("bob", "acme").mqtt(broker, "lathe")) {
            asOwner(
                    broker,
                    200,
                    "PUT /users/bob?tenant=acme",
                    "{'password': 'of-another-bob', 'role': 'administrator'}");

            Await.until("the end of the external user's connection", () -> !device.isConnected());
        }
    }
}
