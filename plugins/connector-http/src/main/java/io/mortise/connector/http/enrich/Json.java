// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.mapping.VerbatimJson;

import java.io.IOException;

/**
 * Reads and writes JSON without changing numbers. Methods throw {@link IllegalArgumentException}.
 */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    static JsonNode read(String what, byte[] bytes) {
        try {
            return VerbatimJson.read(bytes);
        } catch (IOException e) {
            throw new IllegalArgumentException(what + " is not valid JSON", e);
        }
    }

    static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getOriginalMessage(), e);
        }
    }

    /**
     * Selects by names and array indexes that are separated by dots. An empty path selects the
     * root.
     */
    static JsonNode select(String what, JsonNode root, String path) {
        if (path.isEmpty()) {
            return root;
        }
        JsonNode found =
                root.at("/" + path.replace("~", "~0").replace("/", "~1").replace('.', '/'));
        if (found.isMissingNode()) {
            throw new IllegalArgumentException(what + " has no field " + path);
        }
        return found;
    }
}
