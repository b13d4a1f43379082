// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The bindings of a headers exchange, which match if all or any of their arguments equal the
 * message's headers.
 */
final class HeadersBindings implements Bindings {
    private static final String MATCH = "x-match";

    private final Set<Binding> all = new LinkedHashSet<>();

    @Override
    public void add(Binding binding) {
        all.add(binding);
    }

    @Override
    public void remove(Binding binding) {
        all.remove(binding);
    }

    @Override
    public void match(String routingKey, BasicProperties properties, Consumer<Binding> matched) {
        FieldTable headers = properties.headers();
        for (Binding binding : all) {
            if (matches(binding.arguments().values(), headers)) {
                matched.accept(binding);
            }
        }
    }

    /** Returns RabbitMQ's error text if the binding's {@code x-match} is invalid, or null. */
    static @Nullable String fault(FieldTable arguments) {
        FieldValue match = arguments.get(MATCH);
        if (match == null) {
            return null;
        }
        if (match.type() != 'S') {
            return "Invalid x-match field type "
                    + match.typeName()
                    + " (value "
                    + match.value()
                    + "); expected longstr";
        }
        return switch (String.valueOf(match.value())) {
            case "all", "any", "all-with-x", "any-with-x" -> null;
            default ->
                    "Invalid x-match field value "
                            + match.value()
                            + "; expected all, any, all-with-x, or any-with-x";
        };
    }

    private static boolean matches(Map<String, FieldValue> wanted, FieldTable headers) {
        FieldValue kind = wanted.get(MATCH);
        String match = kind == null ? "all" : String.valueOf(kind.value());
        boolean withX = match.endsWith("-with-x");
        boolean any = match.startsWith("any");
        for (Map.Entry<String, FieldValue> entry : wanted.entrySet()) {
            String name = entry.getKey();
            if (name.equals(MATCH) || !withX && name.startsWith("x-")) {
                continue;
            }
            if (matches(entry.getValue(), headers.get(name)) == any) {
                return any;
            }
        }
        return !any;
    }

    private static boolean matches(FieldValue wanted, @Nullable FieldValue found) {
        if (found == null) {
            return false;
        }
        // A void argument only requires that the header is present.
        return wanted.type() == 'V' || same(wanted.value(), found.value());
    }

    /** Compares numbers regardless of their type, and text and binary values by their content. */
    private static boolean same(@Nullable Object wanted, @Nullable Object found) {
        if (wanted instanceof Number a && found instanceof Number b) {
            boolean whole = a instanceof Long && b instanceof Long; // a double would lose precision
            return whole ? a.equals(b) : a.doubleValue() == b.doubleValue();
        }
        return Objects.equals(text(wanted), text(found));
    }

    private static @Nullable Object text(@Nullable Object value) {
        return value instanceof LongString binary ? binary.text() : value;
    }
}
