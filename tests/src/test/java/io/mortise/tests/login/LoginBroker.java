// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.plugin.Tokens;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A broker with its console, and requests to it; bodies are JSON with single quotes. */
record LoginBroker(EmbeddedBroker broker, Path data, HttpClient http, String owner)
        implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();

    static LoginBroker start(Path data, String... more) throws IOException, InterruptedException {
        EmbeddedBroker broker = builder(data, more).start();
        String token = Files.readString(data.resolve("admin.token")).trim();
        return new LoginBroker(broker, data, HttpClient.newHttpClient(), token);
    }

    static EmbeddedBroker.Builder builder(Path data, String... more) {
        var plugins =
                Stream.of(
                        "storage-segment",
                        "auth-builtin",
                        "auth-jwt",
                        "admin-http",
                        "admin-console");
        return EmbeddedBroker.builder(data)
                .plugins(Stream.concat(plugins, Stream.of(more)).toArray(String[]::new))
                .config(
                        """
                        plugins:
                          auth-builtin: {iterations: 10000}
                          auth-jwt: {secret: "%s"}
                        """
                                .formatted(Tokens.SECRET));
    }

    /** Makes a user whose password is its name and "-secret", and logs it in. */
    String user(String name, String role) throws Exception {
        call(
                200,
                owner,
                "PUT /users/" + name,
                "{'password': '%s-secret', 'role': '%s'}".formatted(name, role));
        return logIn(name, name + "-secret");
    }

    String logIn(String name, String password) throws Exception {
        String body = "{'user': '%s', 'password': '%s'}".formatted(name, password);
        return call(200, "", "POST /login", body).path("session").asText();
    }

    JsonNode call(int status, String token, String line) throws Exception {
        return call(status, token, line, "");
    }

    JsonNode call(int status, String token, String line, String body) throws Exception {
        String[] words = line.split(" ", 2);
        var request =
                request(token, "/api/v1" + words[1])
                        .method(words[0], BodyPublishers.ofString(body.replace('\'', '"')));
        HttpResponse<String> answer = http.send(request.build(), BodyHandlers.ofString());
        assertThat(answer.statusCode()).as("%s: %s", line, answer.body()).isEqualTo(status);
        return JSON.readTree(answer.body());
    }

    HttpRequest.Builder request(String token, String path) {
        var request =
                HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + broker.port("admin") + path));
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    /** What the command line prints; it must succeed. */
    String command(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--data", data.toString()));
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        int code = io.mortise.cli.Main.run(out, out, arguments.toArray(String[]::new));
        assertThat(code).as(text.toString()).isZero();
        return text.toString();
    }

    @Override
    public void close() {
        http.shutdownNow();
        broker.close();
    }
}
