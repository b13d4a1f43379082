// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A server on loopback that takes webhooks whose bodies are JSON, or empty, and repeats the
 * credentials of others.
 */
final class Receiver implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** A request that was taken. */
    record Request(String method, Headers headers, String body) {}

    final List<Request> taken = new CopyOnWriteArrayList<>();

    /** What it answers, whatever comes; 0: as the body deserves. */
    volatile int status;

    volatile String retryAfter = "";

    /** The number of requests that it takes in total before it answers 429. */
    volatile int quota = Integer.MAX_VALUE;

    /** All requests, taken or not. */
    volatile int asked;

    private final HttpServer server;

    Receiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/hook";
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // by the server's one thread
    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            asked++;
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            int answer = status == 0 ? deserved(body) : status;
            if (taken.size() >= quota) {
                answer = 429;
            }
            if (answer == 204) {
                taken.add(
                        new Request(
                                exchange.getRequestMethod(), exchange.getRequestHeaders(), body));
            }
            if (!retryAfter.isEmpty()) {
                exchange.getResponseHeaders().add("Retry-After", retryAfter);
            }
            String shown = exchange.getRequestHeaders().getFirst("Authorization");
            byte[] text = ("asked with " + shown).getBytes(UTF_8);
            exchange.sendResponseHeaders(answer, answer == 204 ? -1 : text.length);
            if (answer != 204) {
                exchange.getResponseBody().write(text);
            }
        }
    }

    private static int deserved(String body) {
        try {
            for (String line : body.split("\n", -1)) {
                MAPPER.readTree(line);
            }
            return 204;
        } catch (JsonProcessingException malformed) {
            return 422;
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
