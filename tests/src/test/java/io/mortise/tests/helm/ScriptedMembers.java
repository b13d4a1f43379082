// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Answers the operator as three members in sync do, with the journal groups that a test sets. */
final class ScriptedMembers implements AutoCloseable {
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private volatile String groups = "";

    ScriptedMembers() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    /** Returns an element of {@code replication.groups} whose node 2 leads. */
    static String group(int number, String state) {
        return "{id: %d, state: %s, leader: 2, reason: null, members: [{id: 0, inSync: true}, {id: 1, inSync: true}, {id: 2, inSync: true}]}"
                .formatted(number, state);
    }

    int port() {
        return server.getAddress().getPort();
    }

    void list(String... elements) {
        groups = String.join(", ", elements);
    }

    /** Returns the method and the URI of each request other than GET. */
    List<String> changes() {
        return changes;
    }

    private String status() {
        return
"""
{replication: {active: 0, groups: [%s], members: [
  {id: 0, membership: voter, inSync: true},
  {id: 1, membership: voter, inSync: true},
  {id: 2, membership: voter, inSync: true}]}}
"""
                .formatted(groups);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = "{}";
            if (exchange.getRequestMethod().equals("GET")) {
                body = Helm.YAML.readTree(status()).toString();
            } else {
                changes.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            }
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
