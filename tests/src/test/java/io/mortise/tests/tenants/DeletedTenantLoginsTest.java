// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.rabbitmq.client.Connection;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Users whom an external system still assigns to a tenant that has been deleted. */
@Timeout(180)
class DeletedTenantLoginsTest {
    @TempDir private Path data;
    private HttpServer service;
    private EmbeddedBroker broker;

    @BeforeEach
    void start() throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", DeletedTenantLoginsTest::admit);
        service.start();
        startBroker();
    }

    private void startBroker() throws Exception {
        String config =
                "plugins: {auth-http: {url: 'http://127.0.0.1:%d/', timeoutSeconds: 60}}"
                        .formatted(service.getAddress().getPort());
        broker =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "auth-http", "protocol-mqtt", "protocol-amqp")
                        .config(config)
                        .start();
    }

    @AfterEach
    void stop() {
        broker.close();
        service.stop(0);
    }

    /** Admits each user to the tenant that has the user's name. */
    private static void admit(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String response =
                    "{\"result\": \"allow\", \"tenant\": %s}"
                            .formatted(Account.parse(request).required("username"));
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(response.getBytes(UTF_8));
        }
    }

    private void connect(String tenant) {
        new Account(tenant, tenant).mqtt(broker, "press").close();
    }

    private void assertRefused(String tenant) {
        assertThatThrownBy(() -> connect(tenant)).isInstanceOf(Mqtt5ConnAckException.class);
    }

    private void createAndDelete(String tenant) {
        asOwner(broker, 200, "PUT /tenants/" + tenant, "");
        connect(tenant);
        asOwner(broker, 200, "DELETE /sessions/press?tenant=" + tenant, "");
        asOwner(broker, 200, "DELETE /tenants/" + tenant, "");
    }

    private void addRule(String tenant) {
        asOwner(
                broker,
                200,
                "POST /rules?tenant=" + tenant,
                "{'principal': 'User:*', 'resource': 'topic', 'pattern': 'plant'}");
    }

    @Test
    void aDeletedTenantRefusesLoginsUntilItExistsAgain() throws Exception {
        createAndDelete("acme");
        assertRefused("acme");
        broker.close();
        startBroker();
        assertRefused("acme");

        asOwner(broker, 200, "PUT /tenants/acme", "");
        assertThat(asOwner(broker, 200, "GET /tenants/acme", "").required("sessions").asInt())
                .isZero();
        connect("acme");

        createAndDelete("mill");
        asOwner(broker, 200, "POST /topics?tenant=mill", "{'name': 'plant'}");
        connect("mill");

        createAndDelete("farm");
        addRule("farm");
        connect("farm");

        connect("never-created");
    }

    @Test
    void aDeletedVirtualHostRefusesLoginsUntilItHasARule() {
        broker.broker().deleteTenantState(new TenantId("barn"));
        assertRefused("barn");

        addRule("default");
        assertRefused("barn");

        addRule("barn");
        connect("barn");
    }

    @Test
    void aDeletedVirtualHostRefusesLoginsBeforeItsTopicsAreDeleted() {
        addRule("default");
        asOwner(broker, 200, "POST /topics?tenant=barn", "{'name': 'hay'}");
        connect("barn");

        broker.broker().deleteTenantState(new TenantId("barn"));

        assertRefused("barn");
        assertThatThrownBy(() -> new Account("barn", "barn").amqp(broker))
                .hasMessageContaining("ACCESS_REFUSED");
    }

    @Test
    void deletingATenantClosesTheConnectionsOfItsExternalUsers() throws Exception {
        asOwner(broker, 200, "PUT /tenants/mill", "");
        try (Connection other = new Account("mill", "mill").amqp(broker)) {
            // The second deletion finds the marker of the first.
            for (int i = 0; i < 2; i++) {
                asOwner(broker, 200, "PUT /tenants/acme", "");
                Connection connection = new Account("acme", "acme").amqp(broker);
                System.gc();

                asOwner(broker, 200, "DELETE /tenants/acme", "");

                Await.until("the closed connection", () -> !connection.isOpen());
            }
            assertThat(other.createChannel().isOpen()).isTrue();
        }
    }
}
