// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Named values of a header or a JSON object. Clients write numbers and flags with and without
 * quotes; both are read. Whatever is missing or of another type is a {@link MalformedException}.
 *
 * @param values not copied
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
            throw new MalformedException("the field '" + name + "' is no whole number");
        }
    }

    public long number(String name, long otherwise) {
        return absent(name) ? otherwise : number(name);
    }

    public int integer(String name) {
        long number = number(name);
        if (number != (int) number) {
            throw new MalformedException("the field '" + name + "' does not fit 32 bits");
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

    /** Empty if there is none. */
    public Fields object(String name) {
        Object value = values.get(name);
        return value == null ? NONE : of(name, value);
    }

    /** Empty if there is none. */
    public List<Fields> objects(String name) {
        return list(name).stream().map(it -> of(name, it)).toList();
    }

    /** Empty if there is none. */
    public List<?> list(String name) {
        return switch (values.get(name)) {
            case null -> List.of();
            case List<?> list -> list;
            default -> throw new MalformedException("the field '" + name + "' is no array");
        };
    }

    @SuppressWarnings("unchecked") // JsonReader makes maps by name only
    private static Fields of(String name, Object value) {
        if (value instanceof Map<?, ?> map) {
            return new Fields((Map<String, ?>) map);
        }
        throw new MalformedException("the field '" + name + "' is no object");
    }
}
