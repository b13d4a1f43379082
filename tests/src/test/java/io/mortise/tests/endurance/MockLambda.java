// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.testing.OtherSystem;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A function that fails at a payload with the word "fail". moto needs Docker to run a function, and
 * a mock does not make AWS Lambda a tested system.
 */
final class MockLambda implements OtherSystem {
    private final List<String> payloads = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    MockLambda() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/2015-03-31/functions/", this::invoke);
        server.start();
    }

    private void invoke(HttpExchange exchange) throws IOException {
        try (exchange) {
            String payload = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (payload.contains("fail")) {
                exchange.getResponseHeaders().set("X-Amz-Function-Error", "Unhandled");
            } else {
                payloads.add(payload);
            }
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{}".getBytes(UTF_8));
        }
    }

    @Override
    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public List<String> read(String place) {
        return List.copyOf(payloads);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
