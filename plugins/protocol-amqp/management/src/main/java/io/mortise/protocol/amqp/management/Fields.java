// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The members of a JSON object, read with the leniency of RabbitMQ: "true" is true. */
record Fields(Map<String, @Nullable Object> all) {
    /** Of a value that must be an object. */
    static Fields of(@Nullable Object value) {
        if (!(value instanceof Map<?, ?> map)) {
            throw ApiException.badRequest("not_json");
        }
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        map.forEach((name, member) -> members.put(String.valueOf(name), member));
        return new Fields(members);
    }

    /** A text that must be there. */
    String text(String name) {
        String text = optional(name);
        if (text == null) {
            throw ApiException.badRequest("[{key_missing," + name + "}]");
        }
        return text;
    }

    /** A text, or null. */
    @Nullable String optional(String name) {
        Object value = all.get(name);
        if (value instanceof Map || value instanceof List) {
            throw ApiException.badRequest("'" + name + "' should be a string");
        }
        return value == null ? null : value.toString();
    }

    boolean flag(String name, boolean otherwise) {
        return switch (all.get(name)) {
            case null -> otherwise;
            case Boolean flag -> flag;
            case String text when text.equals("true") || text.isEmpty() && otherwise -> true;
            case String text when text.equals("false") || text.isEmpty() -> false;
            default -> throw ApiException.badRequest("'" + name + "' is neither true nor false");
        };
    }

    long number(String name, long otherwise) {
        return switch (all.get(name)) {
            case null -> otherwise;
            case Long number -> number;
            case String text when text.matches("-?\\d{1,18}") -> Long.parseLong(text);
            default -> throw ApiException.badRequest("'" + name + "' is no whole number");
        };
    }

    /** The words of a list, or of a text with commas between them; null if it is not there. */
    @Nullable List<String> words(String name) {
        Object value = all.get(name);
        if (value == null) {
            return null;
        }
        List<String> words = new ArrayList<>();
        if (value instanceof List<?> list) {
            list.forEach(word -> words.add(String.valueOf(word)));
        } else {
            words.addAll(List.of(text(name).split(",")));
        }
        words.replaceAll(String::strip);
        words.removeIf(String::isEmpty);
        return words;
    }

    /** An object; empty if it is not there. */
    Map<String, @Nullable Object> object(String name) {
        Object value = all.get(name);
        return value == null || value.equals("") || value instanceof List<?> list && list.isEmpty()
                ? Map.of()
                : of(value).all();
    }

    /** The objects of a list; none if it is not there. */
    List<Fields> objects(String name) {
        return switch (all.get(name)) {
            case null -> List.of();
            case List<?> list -> list.stream().map(Fields::of).toList();
            default -> throw ApiException.badRequest("'" + name + "' is no list");
        };
    }
}
