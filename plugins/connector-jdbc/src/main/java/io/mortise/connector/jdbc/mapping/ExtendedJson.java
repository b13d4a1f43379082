// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.Objects;

/**
 * Reads the scalars of MongoDB's extended JSON, such as {@code {"$date": "2026-12-31T00:00:00Z"}}.
 */
final class ExtendedJson {
    private ExtendedJson() {}

    /** Returns the scalar inside a wrapper, or else the value itself. */
    static JsonNode unwrap(JsonNode value) {
        if (!value.isObject() || value.size() != 1) {
            return value;
        }
        JsonNode inner = value.elements().next();
        return switch (value.fieldNames().next()) {
            case "$oid", "$date", "$numberDecimal", "$numberDouble" -> unwrap(inner);
            case "$numberInt", "$numberLong" ->
                    Objects.requireNonNullElse(Document.parseOrNull(inner.asText()), value);
            case "$binary" -> inner.has("base64") ? inner.get("base64") : value;
            default -> value;
        };
    }
}
