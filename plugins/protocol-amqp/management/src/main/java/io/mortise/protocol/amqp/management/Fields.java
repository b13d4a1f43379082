// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The members of a JSON object, read as leniently as in RabbitMQ: the string "true" counts as true.
 */
record Fields(Map<String, @Nullable Object> all) {
    /** Wraps a value that must be a JSON object. */
    static Fields of(@Nullable Object value) {
        if (!(value instanceof Map<?, ?> map)) {
            throw ApiException.badRequest("not_json");
        }
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        map.forEach((name, member) -> members.put(String.valueOf(name), member));
        return new Fields(members);
    }

    /** Returns a required string member. */
    String text(String name) {
        String text = optional(name);
        if (text == null) {
            throw ApiException.badRequest("[{key_missing," + name + "}]");
        }
        return text;
    }

    /** Returns a string member, or null if it is absent. */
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
            default -> throw ApiException.badRequest("'" + name + "' must be true or false");
        };
    }

    long number(String name, long otherwise) {
        return switch (all.get(name)) {
            case null -> otherwise;
            case Long number -> number;
            case String text when text.matches("-?\\d{1,18}") -> Long.parseLong(text);
            default -> throw ApiException.badRequest("'" + name + "' must be an integer");
        };
    }

    /**
     * Returns the items of a list or of a comma-separated string, or null if the member is absent.
     */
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

    /** Returns an object member, or an empty map if it is absent. */
    Map<String, @Nullable Object> object(String name) {
        Object value = all.get(name);
        return value == null || value.equals("") || value instanceof List<?> list && list.isEmpty()
                ? Map.of()
                : of(value).all();
    }

    /** Returns the objects of a list member, or an empty list if it is absent. */
    List<Fields> objects(String name) {
        return switch (all.get(name)) {
            case null -> List.of();
            case List<?> list -> list.stream().map(Fields::of).toList();
            default -> throw ApiException.badRequest("'" + name + "' must be a list");
        };
    }
}
