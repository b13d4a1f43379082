// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;

/** Calls a registry. Requests are a method and a path, and JSON may have single quotes. */
final class RegistryClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port;
    private final String login;

    /**
     * Creates a client.
     *
     * @param login a user and a password with a colon between them, or empty
     */
    RegistryClient(int port, String login) {
        this.port = port;
        this.login = login;
    }

    /** Returns the body of a request with a schema and further members. */
    static String schema(String text, String members) throws IOException {
        return ((ObjectNode) json("{" + members + "}"))
                .put("schema", text.replace('\'', '"'))
                .toString();
    }

    static JsonNode json(String text) throws IOException {
        return JSON.readTree(text.replace('\'', '"'));
    }

    HttpResponse<String> send(String request, String body, String... headers)
            throws IOException, InterruptedException {
        String[] words = request.split(" ", 2);
        var builder =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + words[1]))
                        .timeout(Duration.ofMinutes(1))
                        .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                        .method(words[0], BodyPublishers.ofString(body.replace('\'', '"')));
        if (!login.isEmpty()) {
            builder.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        }
        for (int i = 0; i < headers.length; i += 2) {
            builder.setHeader(headers[i], headers[i + 1]);
        }
        return http.send(builder.build(), BodyHandlers.ofString());
    }

    JsonNode call(String request, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    JsonNode call(String request) throws IOException, InterruptedException {
        return call(request, "");
    }

    int register(String subject, String text, String members)
            throws IOException, InterruptedException {
        return call("POST /subjects/" + subject + "/versions", schema(text, members))
                .path("id")
                .asInt();
    }

    /** Returns true if a subject has a version that is not deleted. */
    boolean has(String subject) {
        try {
            return send("GET /subjects/" + subject + "/versions", "").statusCode() == 200;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    void answers(String request, String expected) throws IOException, InterruptedException {
        assertThat(call(request)).isEqualTo(json(expected));
    }

    /** Asserts an error code, and returns the message. */
    String refuses(String request, String body, int code) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request, body);
        JsonNode error = JSON.readTree(response.body());
        assertThat(error.path("error_code").asInt()).as(response.body()).isEqualTo(code);
        assertThat(response.statusCode()).isEqualTo(code < 1_000 ? code : code / 100);
        return error.path("message").asText();
    }

    @Override
    public void close() {
        http.close();
    }
}
