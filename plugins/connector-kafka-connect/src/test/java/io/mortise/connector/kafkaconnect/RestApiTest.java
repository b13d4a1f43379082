// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.kernel.broker.EmbeddedBroker;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** Kafka Connect's REST API as its tools use it. */
final class RestApiTest {
    private static final String PLUGIN = "connector-kafka-connect";
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @TempDir static Path folder;
    private static ConnectorBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = ConnectorBroker.start(folder.resolve("data"), PLUGIN);
        Files.copy(
                DroppedConnectors.fileConnectors(),
                folder.resolve("data").resolve(PLUGIN).resolve("files.jar"));
        broker.topic("rest", 1);
        DroppedConnectors.scripted(
                folder.resolve("data").resolve(PLUGIN).resolve("scripted.jar"), "1");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static HttpResponse<String> send(String method, String path, String body, String secret)
            throws Exception {
        return send(broker.broker().port("kafka-connect"), "token:" + secret, method, path, body);
    }

    private static HttpResponse<String> send(
            int port, String login, String method, String path, String body) throws Exception {
        String basic = Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("Authorization", "Basic " + basic)
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    /** With what status and body it is answered. */
    private static JsonNode ask(int status, String method, String path, String body)
            throws Exception {
        String secret = Files.readString(folder.resolve("data/admin.token")).strip();
        HttpResponse<String> response = send(method, path, body, secret);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        return MAPPER.readTree(response.body().isEmpty() ? "{}" : response.body());
    }

    @Test
    void tellsNothingToStrangers() throws Exception {
        HttpResponse<String> response = send("GET", "/connectors", "", "guess");
        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.headers().firstValue("Connection")).contains("close");
        assertThat(response.body()).contains("\"error_code\":401", "admin.token");
    }

    @Test
    void aPasswordThatCannotBeVerifiedIsRetriable(@TempDir Path data) throws Exception {
        try (EmbeddedBroker withoutAuthenticator =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", PLUGIN)
                        .config("security: {anonymous: false}")
                        .start()) {
            int port = withoutAuthenticator.port("kafka-connect");
            assertThat(send(port, "ann:secret", "GET", "/connectors", "").statusCode())
                    .isEqualTo(503);
            assertThat(send(port, "token:guess", "GET", "/connectors", "").statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void aLargeBodyIsChargedToTheMemoryBudgetUntilItIsAnswered() throws Exception {
        byte[] body = (" ".repeat(900_000) + "{}").getBytes(UTF_8);
        String head =
                "POST /connectors HTTP/1.1\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
                        .formatted(
                                Files.readString(folder.resolve("data/admin.token")).strip(),
                                body.length);
        try (var socket =
                new Socket(
                        InetAddress.getLoopbackAddress(), broker.broker().port("kafka-connect"))) {
            socket.getOutputStream().write(head.getBytes(UTF_8));
            socket.getOutputStream().write(body, 0, body.length - 1);
            ConnectorBroker.await(
                    () -> reservedBytes() >= body.length, () -> "no memory is reserved");

            socket.getOutputStream().write(body, body.length - 1, 1);
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 400");
            ConnectorBroker.await(() -> reservedBytes() == 0, () -> "the memory stays reserved");
        }
    }

    @Test
    void aBodyAboveTheLimitIsRefusedWithThatLimit() throws Exception {
        String head =
                "POST /connectors HTTP/1.1\r\nAuthorization: Bearer %s\r\nContent-Length: 1048577\r\n\r\n"
                        .formatted(Files.readString(folder.resolve("data/admin.token")).strip());
        try (var socket =
                new Socket(
                        InetAddress.getLoopbackAddress(), broker.broker().port("kafka-connect"))) {
            socket.getOutputStream().write(head.getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 413")
                    .contains("\"error_code\":413", "limit of 1 MB");
        }
    }

    private static double reservedBytes() {
        return broker.broker()
                .administration()
                .metrics()
                .lines()
                .filter(line -> line.startsWith("mortise_memory_transit_bytes"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void listsPluginsAndValidates() throws Exception {
        assertThat(ask(200, "GET", "/", "").path("version").asText()).isEqualTo("4.4.0");
        JsonNode plugins = ask(200, "GET", "/connector-plugins", "");
        assertThat(plugins.findValuesAsText("class"))
                .contains("org.apache.kafka.connect.file.FileStreamSinkConnector");
        assertThat(plugins.findValuesAsText("type")).contains("sink", "source");
        assertThat(plugins.findValuesAsText("version")).contains("4.4.0");
        JsonNode valid =
                ask(
                        200,
                        "PUT",
                        "/connector-plugins/FileStreamSink/config/validate",
                        "{\"name\":\"v\",\"topics\":\"rest\",\"offset.flush.interval.ms\":\"x\"}");
        assertThat(valid.path("error_count").asInt()).isEqualTo(1);
        assertThat(valid.findValuesAsText("display_name")).contains("file");
        assertThat(
                        ask(404, "GET", "/connector-plugins/Nothing/config", "")
                                .path("message")
                                .asText())
                .contains("plugin.path");
        assertThat(ask(501, "GET", "/admin/loggers", "").path("error_code").asInt()).isEqualTo(501);
    }

    @Test
    void managesAConnector() throws Exception {
        Path out = folder.resolve("rest.txt");
        JsonNode created =
                ask(
                        201,
                        "POST",
                        "/connectors",
                        "{\"name\":\"out\",\"config\":{\"connector.class\":\"FileStreamSink\","
                                + "\"topics\":\"rest\",\"tasks.max\":1,\"file\":\"%s\"}}"
                                        .formatted(out));
        assertThat(created.path("type").asText()).isEqualTo("sink");
        assertThat(created.path("config").path("topics").asText()).isEqualTo("rest");
        broker.produce("rest", null, "one");
        ConnectorBroker.await(
                () -> Files.exists(out) && Files.readAllLines(out).size() == 1,
                () -> "nothing was written");
        assertThat(ask(200, "GET", "/connectors", "").toString()).isEqualTo("[\"out\"]");
        JsonNode status = ask(200, "GET", "/connectors/out/status", "");
        assertThat(status.path("connector").path("state").asText()).isEqualTo("RUNNING");
        assertThat(status.path("tasks").get(0).path("id").asInt()).isZero();
        JsonNode changed =
                ask(
                        200,
                        "PUT",
                        "/connectors/out/config",
                        "{\"connector.class\":\"FileStreamSink\",\"topics\":\"rest\",\"file\":\"%s\"}"
                                .formatted(out));
        assertThat(changed.path("config").has("tasks.max")).isFalse();
        ask(204, "PUT", "/connectors/out/stop", "");
        assertThat(
                        ask(200, "GET", "/connectors/out/status", "")
                                .path("connector")
                                .path("state")
                                .asText())
                .isEqualTo("STOPPED");
        JsonNode offsets = ask(200, "GET", "/connectors/out/offsets", "").path("offsets");
        assertThat(offsets.get(0).path("partition").path("kafka_topic").asText()).isEqualTo("rest");
        assertThat(offsets.get(0).path("offset").path("kafka_offset").asInt()).isEqualTo(1);
        ask(200, "DELETE", "/connectors/out/offsets", "");
        ask(202, "PUT", "/connectors/out/resume", "");
        ConnectorBroker.await(
                () -> Files.readAllLines(out).size() == 2, () -> "the record did not come again");
        ask(204, "DELETE", "/connectors/out", "");
        ask(404, "GET", "/connectors/out", "");
    }

    @Test
    void sinkBeginsStoppedAndFollowsAnExpression() throws Exception {
        Path out = folder.resolve("logs.txt");
        broker.topic("log-a", 1);
        broker.produce("log-a", null, "skipped");
        broker.produce("log-a", null, "a");
        ask(
                201,
                "POST",
                "/connectors/",
                """
                {"name": "logs", "initial_state": "STOPPED", "config": {"topics": null,
                 "connector.class": "FileStreamSink", "topics.regex": "log-.*", "file": "%s"}}
                """
                        .formatted(out));
        assertThat(ask(200, "GET", "/connectors/logs/status", "").at("/connector/state").asText())
                .isEqualTo("STOPPED");
        String offsets =
                """
                {"offsets": [{"partition": {"kafka_topic": "log-a", "kafka_partition": 0}, "offset": 1}]}
                """;
        ask(400, "PATCH", "/connectors/logs/offsets", offsets);
        ask(
                200,
                "PATCH",
                "/connectors/logs/offsets",
                offsets.replace("1", "{\"kafka_offset\": 1}"));
        ask(202, "PUT", "/connectors/logs/resume", "");
        Definitions.await(broker, () -> Files.readAllLines(out).equals(List.of("a")));

        broker.topic("log-b", 1);
        broker.produce("log-b", null, "b");
        Definitions.await(broker, () -> Files.readAllLines(out).equals(List.of("a", "b")));
        assertThat(ask(200, "GET", "/connectors/logs/topics", "").toString())
                .contains("log-a", "log-b");
        ask(204, "DELETE", "/connectors/logs", "");
    }

    @Test
    void topicsOfASourceAreItsOwnSetting() throws Exception {
        ask(
                201,
                "PUT",
                "/connectors/own/config",
                """
                {"connector.class": "ScriptedSource", "topics": "remote", "transforms": ["route"],
                 "transforms.route.type": "RegexRouter", "transforms.route.regex": "(.+)",
                 "transforms.route.replacement": "old.$1"}
                """);
        assertThat(broker.read("old.remote", 1)).hasSize(1);
        JsonNode config = ask(200, "GET", "/connectors/own/config", "");
        assertThat(config.path("topics").asText()).isEqualTo("remote");
        assertThat(ask(200, "PUT", "/connectors/own/config", config.toString()).path("config"))
                .isEqualTo(config);
        ask(400, "PUT", "/connectors/other/config", config.toString());
        ask(204, "DELETE", "/connectors/own", "");
    }
}
