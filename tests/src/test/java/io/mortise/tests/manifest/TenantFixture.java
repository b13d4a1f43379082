// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;

/** One broker with AMQP for each test class. Each test applies manifests to its own tenant. */
@SuppressWarnings("NullAway.Init")
abstract class TenantFixture {
    /** {@code $T} is the tenant. */
    static final String TENANT =
            "tenants: [{name: $T, quotas: {stored.bytes: 1GB, connections: 50}}]\n";

    static final String TOPOLOGY =
            """
            exchanges:
              - {name: events, type: topic, arguments: {alternate-exchange: lost}}
              - {name: lost, type: fanout, internal: true}
              - {name: sorted, type: headers}
            queues:
              - name: work
                arguments: {x-max-length: 100, x-single-active-consumer: true, text: '5'}
              - {name: log, arguments: {x-queue-type: stream}}
              - {name: matched, arguments: {own: {ratio: 0.5, list: [1, 'true', no, null, {a: false}]}}}
            bindings:
              - {source: events, destination: work, routingKey: 'order.#'}
              - {source: events, destination: sorted, destinationType: exchange, routingKey: '#'}
              - {source: sorted, destination: matched, arguments: {x-match: all, size: 5, urgent: true}}
              - {source: amq.fanout, destination: log}
            policies:
              - {name: ttl, pattern: '^work$', applyTo: queues, priority: -1, definition: {message-ttl: 3600000}}
            operatorPolicies:
              - {name: cap, pattern: '.*', applyTo: classic_queues, definition: {max-length: 5000}}
            """;

    static final String USER = "users: [{name: app@$T, password: secret, role: administrator}]\n";
    static final String NO_CHANGES = "no changes\n";
    static final String NO_OBJECTS = "exchanges: []\nqueues: []\nbindings: []\npolicies: []\n";
    static final String TOKEN_KEY = "k".repeat(40);
    static final ObjectMapper JSON = new ObjectMapper();

    @TempDir private static Path folder;
    static SharedBroker broker;

    String tenant = "";

    @BeforeAll
    static void start() throws Exception {
        broker =
                new SharedBroker(
                        folder,
                        EmbeddedBroker.builder(folder.resolve("data"))
                                .config(
                                        "plugins: {%s, auth-jwt: {secret: %s, groupsClaim: groups}}"
                                                .formatted(QuickPasswords.SETTING, TOKEN_KEY)),
                        "protocol-amqp",
                        "auth-jwt");
        broker.run(
                        "apply "
                                + broker.file(
                                        "users: [{name: ada, password: secret, role:"
                                                + " administrator}]"))
                .ok();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Creates the tenant and its administrator in the same run as the given resources. */
    void createTenant(String name, String text) throws IOException {
        tenant = name;
        run("apply", text + TENANT + USER).ok();
    }

    Path file(String text) throws IOException {
        return broker.file(text.replace("$T", tenant) + "\ntenant: " + tenant);
    }

    Outcome run(String command, String text) throws IOException {
        Outcome outcome = broker.run(command + " " + file(text));
        return new Outcome(
                outcome.exitCode(),
                outcome.out().replace(" in tenant " + tenant, ""),
                outcome.err());
    }

    static String url() {
        return "http://127.0.0.1:" + broker.port("admin");
    }

    Outcome runAs(String user, String command) {
        return Outcome.of(
                Map.of(
                        "MORTISE_URL",
                        url(),
                        "MORTISE_LOGIN",
                        user.replace("$T", tenant),
                        "MORTISE_PASSWORD",
                        "secret"),
                command.split(" ", -1));
    }

    String export() {
        return broker.run("export --tenant " + tenant).ok();
    }

    Connection connect() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setVirtualHost(tenant);
        factory.setUsername("app@" + tenant);
        factory.setPassword("secret");
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    static void publish(Channel channel, String exchange, String key, Map<String, Object> headers)
            throws Exception {
        channel.confirmSelect();
        channel.basicPublish(
                exchange,
                key,
                new AMQP.BasicProperties.Builder().headers(headers).build(),
                new byte[] {1});
        channel.waitForConfirmsOrDie(60_000);
    }

    static void awaitMessages(Channel channel, String queue, int count) {
        Await.until(
                count + " messages in " + queue,
                () -> {
                    try {
                        return channel.messageCount(queue) == count;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    static HttpAdminApi api(String user) {
        return new HttpAdminApi(
                url(), null, Login.password(user, "secret"), HttpAdminApi.USUAL_TIMEOUT);
    }
}
