// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;

/**
 * A blocking client of the broker's administration API, which acts as the caller of one REST
 * request.
 */
record BrokerRequests(Administration administration, Caller caller, Map<String, JsonNode> kept) {
    BrokerRequests(Administration administration, Caller caller) {
        this(administration, caller, new HashMap<>());
    }

    /**
     * Sends a GET and caches its result, for expensive data that the REST request does not change.
     */
    JsonNode getOnce(String path) {
        return kept.computeIfAbsent(path, this::get);
    }

    /** Returns the URL-encoded path of a named resource in a collection. */
    static String at(String collection, String name) {
        return "/" + collection + "/" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }

    JsonNode get(String path, Map<String, String> query) {
        return ask("GET", path, query, null);
    }

    JsonNode get(String path) {
        return get(path, Map.of());
    }

    JsonNode send(String method, String path, @Nullable Object body) {
        return ask(method, path, Map.of(), body);
    }

    private JsonNode ask(
            String method, String path, Map<String, String> query, @Nullable Object body) {
        try {
            byte[] bytes = body == null ? new byte[0] : Answer.MAPPER.writeValueAsBytes(body);
            var request =
                    new Administration.Request(
                            method, "/api/v1" + path, query, "application/json", bytes);
            Administration.Response response =
                    administration.handle(caller, request).toCompletableFuture().join();
            JsonNode read =
                    response.body().length == 0
                            ? Answer.MAPPER.createObjectNode()
                            : Answer.MAPPER.readTree(response.body());
            if (response.status() >= 300) {
                throw new RefusedRequest(response.status(), read.path("message").asText());
            }
            return read;
        } catch (IOException bug) {
            throw new IllegalStateException(bug);
        }
    }

    /** Rejects a REST request with an HTTP status and a message. */
    static final class RefusedRequest extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int status;

        RefusedRequest(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }

        int status() {
            return status;
        }
    }
}
