// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.tests.process.BrokerProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A broker process whose responses, logs and exports are all searched for marks. Thread-safe. */
final class SearchedBroker implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String ADMINISTRATOR = "administrator";

    /** Each role has a user of its name. */
    private static final List<String> ROLES = List.of("reader", "operator", ADMINISTRATOR);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Marks marks;
    private final BrokerProcess process;

    /** The status and the body of a response. */
    record Response(int status, String body) {
        JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Prepares a broker that logs in detail.
     *
     * @param sections further sections of mortise.yaml
     */
    SearchedBroker(Path home, Path folder, Marks marks, Map<String, ?> sections)
            throws IOException {
        this.marks = marks;
        var config = new StringBuilder();
        sections.forEach((name, it) -> config.append(name + ": " + JSON.valueToTree(it) + "\n"));
        process = new BrokerProcess(home, folder, config.toString());
        Files.writeString(
                folder.resolve("conf/logging.properties"),
                "\nio.mortise.level = FINE\n",
                StandardOpenOption.APPEND);
        var users = ROLES.stream().map(it -> Map.of("name", it, "password", it, "role", it));
        JSON.writeValue(
                folder.resolve("conf/users.yaml").toFile(), Map.of("users", users.toList()));
    }

    void start() throws IOException, InterruptedException {
        process.start();
    }

    /** Sends a request as the administrator. The body is null for none. */
    Response call(String method, String path, @Nullable Object body) {
        return call(ADMINISTRATOR, method, "/api/v1" + path, body);
    }

    Response call(String user, String method, String path, @Nullable Object body) {
        String login = Base64.getEncoder().encodeToString((user + ":" + user).getBytes(UTF_8));
        try {
            String text = body == null ? "" : JSON.writeValueAsString(body);
            var request =
                    HttpRequest.newBuilder(
                                    URI.create("http://127.0.0.1:" + process.adminPort() + path))
                            .header("Authorization", "Basic " + login)
                            .method(method, HttpRequest.BodyPublishers.ofString(text));
            HttpResponse<String> response =
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            marks.search(method + " " + path, response.body());
            return new Response(response.statusCode(), response.body());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(method + " " + path, e);
        }
    }

    /** Reads the metrics, an export, and every route for each role, connector, plugin and trace. */
    void readEverything() throws IOException {
        List<String> paths =
                call("GET", "/openapi.json", null)
                        .json()
                        .path("paths")
                        .propertyStream()
                        .filter(it -> it.getValue().has("get"))
                        .flatMap(it -> instances(it.getKey().replace("/api/v1", "")))
                        .toList();
        for (String role : ROLES) {
            paths.forEach(it -> call(role, "GET", "/api/v1" + it, null));
            call(role, "GET", "/metrics", null);
        }
        marks.search("the export", process.command("export", "--allow-omissions"));
    }

    private Stream<String> instances(String route) {
        String kind = route.split("/", -1)[1];
        if (!route.contains("{")) {
            return Stream.of(route);
        } else if (!List.of("connectors", "plugins", "traces").contains(kind)) {
            return Stream.of();
        }
        return call("GET", "/" + kind + "?limit=1000", null)
                .json()
                .path(kind)
                .valueStream()
                .map(it -> it.path(it.has("id") ? "id" : "name").asText())
                .map(it -> route.replaceFirst("\\{\\w+}", it));
    }

    /** Ends the broker, and searches its log and its audit log. */
    @Override
    public void close() throws IOException, InterruptedException {
        http.shutdownNow();
        process.close();
        marks.search("the log", process.log());
        Path audit = process.data().resolve("audit");
        try (Stream<Path> files = Files.exists(audit) ? Files.list(audit) : Stream.of()) {
            for (Path file : files.toList()) {
                marks.search("the audit log", Files.readString(file));
            }
        }
    }
}
