// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/** A mock of a service of AWS on loopback. Subclasses synchronize on this object. */
abstract class MockService implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server;
    private final Map<String, Queue<String>> errors = new HashMap<>();
    private volatile boolean away;

    MockService() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    abstract Object answer(String action, JsonNode request);

    /** Returns the settings of a source that reads from this mock. */
    final Map<String, String> settings(String... pairs) {
        Map<String, String> settings =
                new HashMap<>(
                        Map.of(
                                "topic",
                                "in",
                                "region",
                                "eu-west-1",
                                "endpoint",
                                "http://127.0.0.1:" + server.getAddress().getPort(),
                                "access.key.id",
                                "AKID",
                                "secret.access.key",
                                "secret"));
        for (int i = 0; i < pairs.length; i += 2) {
            settings.put(pairs[i], pairs[i + 1]);
        }
        return settings;
    }

    final void setAway(boolean isAway) {
        away = isAway;
    }

    /** Answers one more request for an action with an error. */
    final synchronized void failOnce(String action, String type) {
        errors.computeIfAbsent(action, _ -> new ArrayDeque<>()).add(type);
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode request = JSON.readTree(exchange.getRequestBody());
            if (away) {
                exchange.sendResponseHeaders(503, -1);
                return;
            }
            String target = exchange.getRequestHeaders().getFirst("x-amz-target");
            String action = target.substring(target.indexOf('.') + 1);
            String error = errors.getOrDefault(action, new ArrayDeque<>()).poll();
            byte[] body =
                    JSON.writeValueAsBytes(
                            error == null
                                    ? answer(action, request)
                                    : Map.of(
                                            "__type",
                                            "com.amazonaws#" + error,
                                            "message",
                                            "as the test asked"));
            exchange.getResponseHeaders().set("Connection", "close"); // avoids delayed ACKs
            exchange.sendResponseHeaders(error == null ? 200 : 400, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public final void close() {
        server.stop(0);
    }
}
