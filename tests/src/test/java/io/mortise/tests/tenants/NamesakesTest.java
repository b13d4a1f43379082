// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;

/** Users of auth-http who have no groups, and share their name with another user. */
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
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(
                            "{\"result\": \"allow\", \"tenant\": \"%s\"}"
                                    .formatted(tenant)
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
