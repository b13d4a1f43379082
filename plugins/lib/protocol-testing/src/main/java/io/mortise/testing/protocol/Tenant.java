// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.admin.Administration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Administers one tenant through the admin API, as the broker's owner. */
final class Tenant {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Administration administration;
    private final String name;

    Tenant(Administration administration, String name) {
        this.administration = administration;
        this.name = name;
    }

    void create() {
        call("PUT", "/tenants/" + name, Map.of(), "");
    }

    void createTopic(String topic) {
        call("POST", "/topics", scope(), "{'name': '%s', 'partitions': 1}".formatted(topic));
    }

    /** Creates a user who may do everything in this tenant that no rule denies. */
    Login createUser(String shortName) {
        var login = new Login(name, fullName(shortName), shortName + "-secret");
        call(
                "PUT",
                "/users/" + login.user(),
                scope(),
                "{'password': '%s', 'signingSecret': '%s', 'role': 'administrator'}"
                        .formatted(login.password(), login.signingSecret()));
        return login;
    }

    void deleteUser(Login login) {
        call("DELETE", "/users/" + login.user(), scope(), "");
    }

    void allowAnonymousClients() {
        String rule = "{'principal': 'User:ANONYMOUS', 'resource': 'all', 'pattern': '*'}";
        call("POST", "/rules", scope(), rule);
    }

    /** Denies a user an operation on the topic and on the queue of the given name. */
    void deny(String shortName, String operation, String topic) {
        for (String resource : List.of("topic", "queue")) {
            call(
                    "POST",
                    "/rules",
                    scope(),
                    """
                    {'effect': 'deny', 'principal': 'User:%s', 'resource': '%s',
                     'operation': '%s', 'pattern': '%s'}
                    """
                            .formatted(fullName(shortName), resource, operation, topic));
        }
    }

    /** Sets a quota, or removes it if the limit is null. */
    void limit(String quota, @Nullable Integer limit) {
        String body = "{'quotas': {'%s': %s}}".formatted(quota, limit);
        call("PATCH", "/tenants/" + name, Map.of(), body);
    }

    /** Returns the values of the newest messages of a topic, oldest first. */
    List<String> stored(String topic) {
        Map<String, String> query = new HashMap<>(scope());
        query.put("topic", topic);
        return call("GET", "/messages", query, "")
                .path("messages")
                .valueStream()
                .map(message -> message.path("value").asText())
                .toList();
    }

    /** Returns the user of each connection that is listed in this tenant. */
    List<String> connectedUsers() {
        return call("GET", "/clients", scope(), "").path("clients").findValuesAsText("user");
    }

    private String fullName(String shortName) {
        return shortName + "@" + name;
    }

    private Map<String, String> scope() {
        return Map.of("tenant", name);
    }

    /** Sends a request whose body is JSON with single quotes. */
    private JsonNode call(String method, String path, Map<String, String> query, String body) {
        byte[] json = body.replace('\'', '"').getBytes(UTF_8);
        var request = new Administration.Request(method, "/api/v1" + path, query, null, json);
        Administration.Response response =
                administration.handle(request).toCompletableFuture().join();
        String text = new String(response.body(), UTF_8);
        assertThat(response.status()).as("%s %s: %s", method, path, text).isEqualTo(200);
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
