// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.Map;

/** One declared resource, whose fields have the types that its {@link Kind} lists. */
final class Resource {
    private final Place place;
    private final ObjectNode values;
    private final Map<String, Integer> lines;

    /**
     * Creates a resource.
     *
     * @param lines the line of each field, and of each setting as {@code FIELD.KEY}
     */
    Resource(Place place, ObjectNode values, Map<String, Integer> lines) {
        this.place = place;
        this.values = values;
        this.lines = lines;
    }

    Place place() {
        return place;
    }

    String name() {
        return text("name");
    }

    /** Returns the name, or all fields for a resource that has none, such as a rule. */
    JsonNode identity() {
        return has("name") ? get("name") : toJson();
    }

    boolean has(String field) {
        return values.has(field);
    }

    /** Returns a field, or a missing node. */
    JsonNode get(String field) {
        return values.path(field);
    }

    /** Returns a field, or an empty string if it is absent. */
    String text(String field) {
        return get(field).asText();
    }

    /** Returns a copy of all fields. References to secrets are not resolved. */
    ObjectNode toJson() {
        return values.deepCopy();
    }

    /**
     * Returns a problem at the line of a field, or of the resource if the field is absent.
     *
     * @param field a field, {@code FIELD.KEY} for a setting, or empty for the whole resource
     */
    Problem problem(String field, String message) {
        return (field.isEmpty()
                        ? place
                        : place.member(field, lines.getOrDefault(field, place.line())))
                .problem(message);
    }
}
