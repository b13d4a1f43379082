// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A node of a document, with its line or 0. Scalars stay the text that was written, so {@code no}
 * and {@code 010} are not converted.
 */
sealed interface Value {
    int line();

    /**
     * A scalar.
     *
     * @param text null for YAML's and JSON's null
     * @param plain true if it has no quotes, so that a typed field may read a number or a boolean
     */
    record Scalar(int line, @Nullable String text, boolean plain) implements Value {}

    /** A list. */
    record Sequence(int line, List<Value> items) implements Value {}

    /** A mapping, in the order of the document. */
    record Mapping(int line, Map<String, Entry> entries) implements Value {}

    /** A value of a mapping, with the line of its key. */
    record Entry(int line, Value value) {}

    /** Returns a JSON tree whose scalars are texts or null. */
    default JsonNode asText() {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (this) {
            case Scalar it -> it.text() == null ? nodes.nullNode() : nodes.textNode(it.text());
            case Sequence it ->
                    nodes.arrayNode().addAll(it.items().stream().map(Value::asText).toList());
            case Mapping it -> {
                ObjectNode object = nodes.objectNode();
                it.entries().forEach((key, entry) -> object.set(key, entry.value().asText()));
                yield object;
            }
        };
    }

    /** Converts a JSON tree. */
    static Value of(JsonNode json) {
        if (json.isArray()) {
            return new Sequence(0, json.valueStream().map(Value::of).toList());
        }
        if (json.isObject()) {
            Map<String, Entry> entries = new LinkedHashMap<>();
            json.forEachEntry((key, value) -> entries.put(key, new Entry(0, of(value))));
            return new Mapping(0, entries);
        }
        return new Scalar(
                0, json.isNull() || json.isMissingNode() ? null : json.asText(), !json.isTextual());
    }
}
