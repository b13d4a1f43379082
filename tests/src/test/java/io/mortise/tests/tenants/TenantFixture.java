// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** A broker with all protocols, which the tests of one class share. Each uses its own tenants. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
abstract class TenantFixture {
    private final HttpClient http = HttpClient.newHttpClient();
    Path data;
    EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "connector-copy")
                        .config("security: {anonymous: true}\n" + pluginSettings())
                        .users(UsersFile.read("users.yaml", usersFile()))
                        .start();
    }

    String pluginSettings() {
        return QuickPasswords.CONFIG;
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        broker.close();
    }

    String command(int exitCode, String line) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        assertThat(Main.run(out, out, (line + " --data=" + data).split(" ", -1)))
                .as("%s", printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }

    String call(Account account, int status, String method, String path, String body)
            throws Exception {
        boolean rabbitMq = path.startsWith("/api/");
        HttpResponse<String> response =
                account.http(
                        http,
                        broker.port(rabbitMq ? "amqp-management" : "admin"),
                        method,
                        rabbitMq ? path : "/api/v1" + path,
                        body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        return response.body();
    }

    /** Creates an isolated tenant, and returns its administrator. */
    Account tenant(String name) {
        asOwner(broker, 200, "PUT /tenants/" + name, "");
        return new Account("boss@" + name, name).create(broker, "administrator");
    }

    /** Starts a consumer on a new channel, and returns the reason for which the channel closes. */
    static CompletableFuture<ShutdownSignalException> consume(
            Connection connection, String queue, boolean autoAck, Collection<String> received)
            throws IOException {
        Channel channel = connection.createChannel();
        var closed = new CompletableFuture<ShutdownSignalException>();
        channel.addShutdownListener(closed::complete);
        channel.basicQos(100);
        channel.basicConsume(
                queue, autoAck, (_, it) -> received.add(new String(it.getBody(), UTF_8)), _ -> {});
        return closed;
    }

    static void publish(Channel channel, String exchange, String key, String text)
            throws Exception {
        channel.confirmSelect();
        channel.basicPublish(exchange, key, null, text.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    /** Returns the text of users.yaml. */
    String usersFile() {
        return "users: []";
    }
}
