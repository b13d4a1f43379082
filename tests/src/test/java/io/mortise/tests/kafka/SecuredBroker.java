// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.admin.Administration;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.SaslAuthenticationException;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A broker that lets in users only. The user {@code root} is its administrator; a user's password
 * is its name and "-secret". Bodies of requests are JSON with single quotes.
 */
final class SecuredBroker implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final EmbeddedBroker broker;
    private final Path data;

    /**
     * @param config more of mortise.yaml, which goes on below {@code plugins:}
     */
    SecuredBroker(Path data, String config, String... morePlugins) throws Exception {
        String users = "users: [{name: root, password: root-secret, role: administrator}]";
        var plugins = Stream.of("storage-segment", "protocol-kafka", "auth-builtin");
        this.data = data;
        this.broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .plugins(
                                        Stream.concat(plugins, Stream.of(morePlugins))
                                                .toArray(String[]::new))
                                .config(
                                        "security: {anonymous: false}\n"
                                                + "plugins:\n"
                                                + "  auth-builtin: {iterations: 10000}\n"
                                                + config)
                                .users(UsersFile.read("users.yaml", users)));
    }

    int port(String listener) {
        return broker.port(listener);
    }

    String bootstrap() {
        return "127.0.0.1:" + port("kafka");
    }

    /** Adds a user, who may do nothing. */
    void user(String name) throws Exception {
        call("PUT /users/" + name, "{'password': '" + name + "-secret'}");
    }

    /** Settings of a client that logs in by PLAIN. */
    Map<String, Object> as(String user) {
        return as("PLAIN", user, user + "-secret");
    }

    Map<String, Object> as(String mechanism, String user, String password) {
        String module =
                mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return sasl(
                mechanism,
                "%s required username=\"%s\" password=\"%s\"".formatted(module, user, password));
    }

    Map<String, Object> sasl(String mechanism, String module) {
        return new HashMap<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap(),
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        mechanism,
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security." + module + ";"));
    }

    Admin admin(String user) {
        return Admin.create(as(user));
    }

    /** One of Kafka's tools, logged in as that user. */
    AdminTool tool(AdminTool.Main main, String user) throws IOException {
        Path file = data.resolve(user + ".properties");
        Files.write(file, as(user).entrySet().stream().map(Object::toString).toList());
        return new AdminTool(
                words ->
                        main.run(
                                Stream.concat(
                                                Stream.of(words),
                                                Stream.of("--command-config", file.toString()))
                                        .toArray(String[]::new)),
                bootstrap());
    }

    /** A request of the owner to the HTTP API, such as {@code GET /users}; it must succeed. */
    JsonNode call(String line, String body) throws Exception {
        return call(line, Map.of(), body);
    }

    JsonNode call(String line, Map<String, String> query, String body) throws Exception {
        String[] words = line.split(" ", 2);
        var request =
                new Administration.Request(
                        words[0],
                        "/api/v1" + words[1],
                        query,
                        "application/json",
                        body.replace('\'', '"').getBytes(UTF_8));
        Administration.Response response =
                broker.administration().handle(request).toCompletableFuture().get();
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    /** The newest events of the audit log. */
    String audit() throws Exception {
        return call("GET /audit", "").toString().replace('"', '\'');
    }

    /** What the command line prints; it must succeed. */
    String command(String line) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        int code = io.mortise.cli.Main.run(out, out, (line + " --data " + data).split(" "));
        assertThat(code).as(text.toString()).isZero();
        return text.toString();
    }

    /** What a client with these settings is shown. */
    static Set<String> topics(Map<String, Object> login) throws Exception {
        try (Admin admin = Admin.create(login)) {
            return admin.listTopics().names().get();
        }
    }

    static void assertRefused(Map<String, Object> login, String why) {
        assertThatThrownBy(() -> topics(login))
                .hasCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(why);
    }

    /** The sum of a client's metrics of that name. */
    static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.entrySet().stream()
                .filter(it -> it.getKey().name().equals(name))
                .mapToDouble(it -> (Double) it.getValue().metricValue())
                .sum();
    }

    @Override
    public void close() {
        broker.close();
    }
}
