// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads values that keep their types, as AMQP's arguments do. A scalar without quotes is a number
 * or a boolean if JSON would read it as one. Any other is text, so {@code no} and {@code 010} are
 * text here too. Mappings are sorted, so that equal values have equal JSON.
 */
final class TypedValues {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final Pattern WHOLE = Pattern.compile("-?(0|[1-9][0-9]*)");
    private static final Pattern NUMBER = Pattern.compile(WHOLE + "(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

    private TypedValues() {}

    /** Converts a value, and adds what is wrong with it to {@code problems}. */
    static JsonNode read(Value value, Place place, List<Problem> problems) {
        return switch (value) {
            case Value.Scalar scalar -> scalar(scalar, place, problems);
            case Value.Sequence list -> {
                ArrayNode items = JSON.arrayNode();
                list.items()
                        .forEach(
                                it ->
                                        items.add(
                                                read(
                                                        it,
                                                        place.item(items.size(), it.line()),
                                                        problems)));
                yield items;
            }
            case Value.Mapping mapping -> {
                ObjectNode table = JSON.objectNode();
                new TreeMap<>(mapping.entries())
                        .forEach(
                                (key, entry) ->
                                        table.set(
                                                key,
                                                member(
                                                        key,
                                                        entry,
                                                        place.member(key, entry.line()),
                                                        problems)));
                yield table;
            }
        };
    }

    private static JsonNode member(
            String key, Value.Entry entry, Place place, List<Problem> problems) {
        // YAML reads {x-max-length:5} as one key without a value.
        if (key.contains(":")
                && entry.value() instanceof Value.Scalar scalar
                && scalar.text() == null) {
            problems.add(place.problem("has no value: ':' needs a space after it"));
        }
        return read(entry.value(), place, problems);
    }

    private static JsonNode scalar(Value.Scalar scalar, Place place, List<Problem> problems) {
        String text = scalar.text();
        if (text == null) {
            return JSON.nullNode();
        } else if (scalar.plain() && text.matches("true|True|TRUE|false|False|FALSE")) {
            return JSON.booleanNode(Boolean.parseBoolean(text));
        } else if (!scalar.plain() || !NUMBER.matcher(text).matches()) {
            return JSON.textNode(text);
        }
        Long whole = wholeNumber(text);
        if (whole != null) {
            return JSON.numberNode(whole);
        }
        double number = Double.parseDouble(text);
        if (WHOLE.matcher(text).matches() || Double.isInfinite(number)) {
            problems.add(place.problem("does not fit into 64 bits; text needs 'quotes'"));
        }
        return JSON.numberNode(number);
    }

    /** Returns null unless the text is a whole number of 64 bits without leading zeros. */
    static @Nullable Long wholeNumber(String text) {
        try {
            return WHOLE.matcher(text).matches() ? Long.valueOf(text) : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }
}
