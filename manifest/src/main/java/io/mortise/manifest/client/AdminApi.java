// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;

/** A way to send requests to a broker's API. Implementations are thread-safe. */
@FunctionalInterface
public interface AdminApi {
    /**
     * Sends a request and blocks until its response has arrived.
     *
     * @param path the percent-encoded path below {@code /api/v1}, with its query
     * @param body the request body, or null for none
     * @return the response body
     * @throws ApiException if the broker refuses the request or does not answer
     */
    JsonNode send(String method, String path, @Nullable JsonNode body);

    /** Percent-encodes a path segment or a query value. */
    static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /** Appends a parameter to a path, which may already have a query. */
    static String withParameter(String path, String name, String value) {
        return path + (path.contains("?") ? "&" : "?") + name + "=" + encode(value);
    }
}
