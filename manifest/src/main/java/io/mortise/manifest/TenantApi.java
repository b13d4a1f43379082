// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.AdminApi;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sends the requests of one plan or export to one tenant. */
final class TenantApi {
    private final AdminApi api;
    private final String tenant;
    private final Consumer<String> warnings;
    private final Map<String, JsonNode> responses = new HashMap<>();

    /**
     * Creates the client.
     *
     * @param warnings receives the warnings in responses, on any thread
     */
    TenantApi(AdminApi api, String tenant, Consumer<String> warnings) {
        this.api = api;
        this.tenant = tenant;
        this.warnings = warnings;
    }

    String tenant() {
        return tenant;
    }

    /** Sends a request. Thread-safe. */
    JsonNode send(String method, String path, @Nullable JsonNode body) {
        return sendToBroker(method, AdminApi.withParameter(path, "tenant", tenant), body);
    }

    /** Asks a guarded route what a request would discard. Reports no warnings. */
    JsonNode preview(String method, String path, ObjectNode body) {
        return api.send(
                method,
                AdminApi.withParameter(path, "tenant", tenant),
                body.deepCopy().put("preview", true));
    }

    /** Like {@link #send}, for a route that concerns the whole broker. */
    JsonNode sendToBroker(String method, String path, @Nullable JsonNode body) {
        JsonNode response = api.send(method, path, body);
        if (response.hasNonNull("warning")) {
            warnings.accept(response.path("warning").asText());
        }
        return response;
    }

    /** Reads a path once, so that all kinds see the same state. Not thread-safe. */
    JsonNode get(String path) {
        return responses.computeIfAbsent(path, _ -> send("GET", path, null));
    }

    /** Returns the rows of all pages of the list {@code /RESOURCE}, sorted by one member. */
    Map<String, JsonNode> list(String resource, String key) {
        Map<String, JsonNode> rows = new TreeMap<>();
        rows("/" + resource, resource).forEach(row -> rows.put(row.path(key).asText(), row));
        return rows;
    }

    /** Returns the rows that all pages of a list have in one member, in the broker's order. */
    List<JsonNode> rows(String path, String member) {
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode page = get(path); ; ) {
            page.path(member).forEach(rows::add);
            if (!page.hasNonNull("next")) {
                return rows;
            }
            page = get(AdminApi.withParameter(path, "after", page.path("next").asText()));
        }
    }

    /**
     * Returns the path of one resource. The broker reads {@code =.} as a segment that proxies would
     * drop.
     */
    static String path(String resource, String name) {
        return "/"
                + resource
                + "/"
                + (name.matches("\\.\\.?") ? "=" + name : AdminApi.encode(name));
    }
}
