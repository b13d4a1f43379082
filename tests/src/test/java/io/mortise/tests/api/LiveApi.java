// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * A broker with every protocol, its HTTP API, its command line and real clients for it. Every
 * answer is held to the OpenAPI document.
 */
final class LiveApi implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Every broker serves the same, and its schemas take a while to compile. */
    private static final AtomicReference<@Nullable ApiContract> CONTRACT = new AtomicReference<>();

    private final Path data;
    private final EmbeddedBroker broker;
    private final HttpClient http = HttpClient.newHttpClient();
    private final String owner;
    private final ApiContract contract;
    private final Set<String> answered = ConcurrentHashMap.newKeySet();

    LiveApi(Path data, String... morePlugins) throws IOException, InterruptedException {
        this("", data, morePlugins);
    }

    /** Starts a broker with further sections of mortise.yaml, each ending with a line break. */
    LiveApi(String config, Path data, String... morePlugins)
            throws IOException, InterruptedException {
        List<String> plugins =
                new ArrayList<>(
                        List.of(
                                "storage-segment",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp"));
        plugins.addAll(List.of(morePlugins));
        this.data = data;
        this.broker =
                EmbeddedBroker.builder(data)
                        .plugins(plugins.toArray(String[]::new))
                        .config(
                                config
                                        + """
                                        plugins:
                                          auth-builtin: {iterations: 10000}
                                          protocol-kafka: {group.initial.rebalance.delay.ms: 0}
                                        """
                                        + (plugins.contains("storage-directory")
                                                ? "  storage-directory: {path: '%s'}"
                                                        .formatted(
                                                                Files.createDirectories(
                                                                        data.resolveSibling(
                                                                                "bucket")))
                                                : ""))
                        .start();
        this.owner = "Bearer " + Files.readString(data.resolve("admin.token")).trim();
        ApiContract known = CONTRACT.get();
        this.contract = known == null ? new ApiContract(unchecked("/openapi.json")) : known;
        CONTRACT.set(contract);
    }

    ApiContract contract() {
        return contract;
    }

    /** The operations that were answered with 200. */
    Set<String> answered() {
        return Set.copyOf(answered);
    }

    EmbeddedBroker broker() {
        return broker;
    }

    JsonNode get(String path) {
        return call(200, "GET", path, "");
    }

    JsonNode post(String path, String body) {
        return call(200, "POST", path, body);
    }

    /** The message of a refusal. */
    String refused(int status, String method, String path, String body) {
        return call(status, method, path, body).path("message").asText();
    }

    JsonNode call(int status, String method, String path, String body) {
        return call(owner, status, method, path, body);
    }

    /**
     * Asks, and expects a status.
     *
     * @param authorization empty for none
     * @param body JSON with single quotes
     */
    JsonNode call(String authorization, int status, String method, String path, String body) {
        return send(authorization, status, method, path, body.replace('\'', '"').getBytes(UTF_8));
    }

    JsonNode upload(int status, String path, byte[] bundle) {
        return send(owner, status, "POST", path, bundle);
    }

    private JsonNode send(
            String authorization, int status, String method, String path, byte[] body) {
        try {
            JsonNode answer = exchange(authorization, status, method, path, body);
            String operation = contract.check(method, path, body, status, answer);
            if (status == 200) {
                answered.add(operation);
            }
            return answer;
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(method + " " + path, failed);
        }
    }

    /** Asks, whatever the document says. */
    JsonNode unchecked(String path) throws IOException, InterruptedException {
        return exchange(owner, 200, "GET", path, new byte[0]);
    }

    private JsonNode exchange(
            String authorization, int status, String method, String path, byte[] body)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + broker.port("admin")
                                                + "/api/v1"
                                                + path))
                        .timeout(PATIENCE)
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        HttpResponse<String> response =
                http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        return JSON.readTree(response.body());
    }

    /** Asks until the answer is as wanted. */
    JsonNode await(String path, Predicate<JsonNode> wanted) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        JsonNode answer = get(path);
        while (!wanted.test(answer)) {
            assertThat(deadline - System.nanoTime()).as("%s stays %s", path, answer).isPositive();
            TimeUnit.MILLISECONDS.sleep(10);
            answer = get(path);
        }
        return answer;
    }

    /**
     * Makes a user; from then on clients without one are refused.
     *
     * @param rights each an operation, a resource and a name, with blanks between them
     * @return its header {@code Authorization}
     */
    String user(String name, String... rights) {
        call(200, "PUT", "/users/" + name, "{'password': 'secret'}");
        for (String right : rights) {
            String[] words = right.split(" ", -1);
            post(
                    "/rules",
                    "{'principal': 'User:%s', 'operation': '%s', 'resource': '%s', 'pattern': '%s'}"
                            .formatted(name, words[0], words[1], words[2]));
        }
        return "Basic " + Base64.getEncoder().encodeToString((name + ":secret").getBytes(UTF_8));
    }

    /** What a command prints, errors included. */
    String command(int exitCode, String... words) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        String[] arguments = Arrays.copyOf(words, words.length + 1);
        arguments[words.length] = "--data=" + data;
        assertThat(Main.run(out, out, arguments)).as("%s", printed).isEqualTo(exitCode);
        return printed.toString();
    }

    Mqtt5ClientBuilder mqtt(String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(broker.port("mqtt"));
    }

    Connection amqp(String name) throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection(name);
    }

    /**
     * A consumer that is called as its group, and commits nothing by itself.
     *
     * @param protocol {@code classic} or {@code consumer}
     */
    KafkaConsumer<String, String> kafka(String group, String protocol) {
        return kafka(group, protocol, "earliest");
    }

    /** Like {@link #kafka(String, String)}, with a value for {@code auto.offset.reset}. */
    KafkaConsumer<String, String> kafka(String group, String protocol, String reset) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.port("kafka"),
                        "client.id",
                        group,
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        reset,
                        "enable.auto.commit",
                        "false",
                        "fetch.max.wait.ms",
                        "50"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** Polls until it has so many values. */
    static List<String> poll(KafkaConsumer<String, String> consumer, int count) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            assertThat(deadline - System.nanoTime()).as("only %s came", values).isPositive();
            consumer.poll(Duration.ofMillis(50)).forEach(it -> values.add(it.value()));
        }
        return values;
    }

    /** One member of each row, as text. */
    static List<String> column(JsonNode rows, String member) {
        return rows.valueStream().map(it -> it.path(member).asText()).toList();
    }

    /** JSON that is written with single quotes. */
    static JsonNode json(String text) throws IOException {
        return JSON.readTree(text.replace('\'', '"'));
    }

    /** A part of a path, or a query's value. */
    static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        http.close();
        broker.close();
    }
}
