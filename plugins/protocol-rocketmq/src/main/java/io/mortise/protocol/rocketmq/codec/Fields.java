// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The named values of a header or JSON object. Numbers and booleans are accepted with or without
 * quotes, because clients write both. Accessors throw {@link MalformedException} if a required
 * value is missing or a value has the wrong type.
 *
 * @param values the values by name; not copied
 */
public record Fields(Map<String, ?> values) {
    public static final Fields NONE = new Fields(Map.of());

    public @Nullable String optional(String name) {
        Object value = values.get(name);
        return value == null ? null : value.toString();
    }

    public String text(String name) {
        String value = optional(name);
        if (value == null) {
            throw new MalformedException("the field '" + name + "' is missing");
        }
        return value;
    }

    public String text(String name, String otherwise) {
        return Objects.requireNonNullElse(optional(name), otherwise);
    }

    public long number(String name) {
        try {
            return values.get(name) instanceof Long number ? number : Long.parseLong(text(name));
        } catch (NumberFormatException none) {
            throw new MalformedException("the field '" + name + "' is not an integer");
        }
    }

    public long number(String name, long otherwise) {
        return absent(name) ? otherwise : number(name);
    }

    public int integer(String name) {
        long number = number(name);
        if (number != (int) number) {
            throw new MalformedException(
                    "the field '" + name + "' does not fit in a 32-bit integer");
        }
        return (int) number;
    }

    public int integer(String name, int otherwise) {
        return absent(name) ? otherwise : integer(name);
    }

    public boolean flag(String name, boolean otherwise) {
        return absent(name) ? otherwise : Boolean.parseBoolean(text(name));
    }

    private boolean absent(String name) {
        Object value = values.get(name);
        return value == null || value.equals("");
    }

    /** Returns the named object, or empty fields if it is absent. */
    public Fields object(String name) {
        Object value = values.get(name);
        return value == null ? NONE : of(name, value);
    }

    /** Returns the named array of objects, or an empty list if it is absent. */
    public List<Fields> objects(String name) {
        return list(name).stream().map(it -> of(name, it)).toList();
    }

    /** Returns the named array, or an empty list if it is absent. */
    public List<?> list(String name) {
        return switch (values.get(name)) {
            case null -> List.of();
            case List<?> list -> list;
            default -> throw new MalformedException("the field '" + name + "' is not an array");
        };
    }

    @SuppressWarnings("unchecked") // JsonReader creates only maps with string keys
    private static Fields of(String name, Object value) {
        if (value instanceof Map<?, ?> map) {
            return new Fields((Map<String, ?>) map);
        }
        throw new MalformedException("the field '" + name + "' is not an object");
    }
}
