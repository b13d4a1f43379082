// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Logins through auth-http and a service with TLS. */
class HttpLoginsTest extends ExternalLoginsSuite {
    private record User(String tenant, List<String> groups) {}

    private final Map<String, User> users = new ConcurrentHashMap<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private HttpsService service;

    @Override
    String pluginId() {
        return "auth-http";
    }

    @Override
    Map<String, Object> createServer(Path folder) throws Exception {
        service = new HttpsService(folder, "127.0.0.1", this::handle);
        return Map.of(
                "url",
                service.url("/login"),
                "groupsUrl",
                service.url("/groups"),
                "caCertificate",
                service.caCertificate(),
                "timeoutSeconds",
                60);
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        JsonNode request = LoginBroker.JSON.readTree(exchange.getRequestBody().readAllBytes());
        String name = request.required("username").asText();
        calls.add(path + " " + name);
        User user = users.get(name);
        Map<String, Object> answer;
        if (user == null) {
            answer = Map.of("result", "ignore");
        } else if (path.equals("/login") && request.required("password").asText().equals("wrong")) {
            answer = Map.of("result", "deny");
        } else {
            // This also allows an empty password, which the broker must still refuse.
            answer = Map.of("result", "allow", "tenant", user.tenant(), "groups", user.groups());
        }
        HttpsService.respond(exchange, 200, LoginBroker.JSON.writeValueAsString(answer));
    }

    @Override
    void stopServer() {
        service.stop();
    }

    @Override
    void restartServer() throws IOException {
        service.start();
    }

    @Override
    void closeServer() {
        service.close();
    }

    @Override
    void addUser(String name, String tenant) {
        users.put(name, new User(tenant, List.of("staff")));
    }

    @Override
    void removeFromStaff(String name) {
        users.computeIfPresent(name, (_, user) -> new User(user.tenant(), List.of()));
    }

    @Override
    void deleteUser(String name) {
        users.remove(name);
    }

    @Override
    long loginCalls(String name) {
        return Collections.frequency(calls, "/login " + name);
    }

    @Override
    long allCalls(String name) {
        return loginCalls(name) + Collections.frequency(calls, "/groups " + name);
    }
}
