// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/** A reverse proxy for a broker's HTTP API that records the requests, and can fail or hold them. */
final class RecordingProxy implements AutoCloseable {
    /** A request, with its path below {@code /api/v1}. */
    record Request(String method, String path, JsonNode body) {
        boolean writes() {
            return !method.equals("GET") && !path.endsWith("/validate");
        }
    }

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final HttpClient http;
    private final String broker;
    private final HttpServer server;
    private volatile Predicate<Request> unavailable = _ -> false;
    private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    RecordingProxy(HttpClient http, String broker) throws IOException {
        this.http = http;
        this.broker = broker;
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::forward);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<Request> requests() {
        return List.copyOf(requests);
    }

    /** Answers these requests with 503, as a node does during a failover. */
    void refuse(Predicate<Request> which) {
        unavailable = which;
    }

    /** Answers only GET until {@link #release}. */
    void hold() {
        gate = new CompletableFuture<>();
    }

    void release() {
        gate.complete(true);
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            var request =
                    new Request(
                            exchange.getRequestMethod(),
                            exchange.getRequestURI().getPath().substring("/api/v1".length()),
                            new ObjectMapper().readTree(body));
            requests.add(request);
            if (!request.method().equals("GET")) {
                gate.join();
            }
            exchange.getResponseHeaders().set("Connection", "close");
            if (unavailable.test(request)) {
                exchange.sendResponseHeaders(503, -1);
                return;
            }
            HttpResponse<byte[]> response =
                    http.send(
                            HttpRequest.newBuilder(URI.create(broker + exchange.getRequestURI()))
                                    .header(
                                            "Authorization",
                                            exchange.getRequestHeaders().getFirst("Authorization"))
                                    .header("Content-Type", "application/json")
                                    .method(
                                            request.method(),
                                            HttpRequest.BodyPublishers.ofByteArray(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofByteArray());
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        release();
        server.stop(0);
    }
}
