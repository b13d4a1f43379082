// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Sends the admin listener typical requests of health probes, Prometheus and operators, and
 * publishes and reads a few messages.
 */
final class HttpTraffic {
    private static final int MESSAGES = 10;

    /** The timeout is long because a background training run has the lowest CPU priority. */
    private static final int TIMEOUT_MILLIS = 120_000;

    private static final List<String> PAGES =
            List.of("/health/ready", "/metrics", "/api/v1/cluster", "/api/v1/topics");

    private final int port;
    private final String token;

    private HttpTraffic(int port, String token) {
        this.port = port;
        this.token = token;
    }

    /** Runs the traffic and returns the number of messages that were read back. */
    static int exchange(int port, String token) throws IOException {
        return new HttpTraffic(port, token).run();
    }

    private int run() throws IOException {
        for (String page : PAGES) {
            answer(request(page));
        }
        JsonNode features =
                new ObjectMapper().readTree(answer(request("/api/v1/cluster"))).path("features");
        if (features.valueStream().noneMatch(it -> it.asText().equals("operations"))) {
            return 0; // This assembly has no routes for messages.
        }
        for (int i = 0; i < MESSAGES; i++) {
            post("/api/v1/messages", "{\"topic\": \"http/device\", \"value\": \"on\"}");
        }
        byte[] page = answer(request("/api/v1/messages?topic=http&limit=" + MESSAGES));
        int read = new ObjectMapper().readTree(page).path("messages").size();
        if (read != MESSAGES) {
            throw new IOException("read " + read + " messages, expected " + MESSAGES);
        }
        return read;
    }

    private void post(String path, String json) throws IOException {
        HttpURLConnection request = request(path);
        request.setDoOutput(true);
        request.setRequestProperty("Content-Type", "application/json");
        try (OutputStream body = request.getOutputStream()) {
            body.write(json.getBytes(StandardCharsets.UTF_8));
        }
        answer(request);
    }

    private HttpURLConnection request(String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        var request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setRequestProperty("Authorization", "Bearer " + token);
        return request;
    }

    /** Returns the response body. Throws if the status is 400 or higher. */
    private static byte[] answer(HttpURLConnection request) throws IOException {
        try (InputStream body = request.getInputStream()) {
            return body.readAllBytes();
        }
    }
}
