// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.Map;

/** Gives the values of AMQP arguments and policies their types. */
final class TypedValues {
    private TypedValues() {}

    /**
     * Adds whole numbers, {@code true} and {@code false} as such, and all else as text. The value
     * of a key that names an exchange, a routing key or a type is always text.
     */
    static void putAll(Map<String, String> values, ObjectNode target) {
        values.forEach(
                (key, value) -> {
                    if (key.endsWith("-exchange")
                            || key.endsWith("-key")
                            || key.endsWith("-type")) {
                        target.put(key, value);
                    } else if (value.matches("-?[0-9]{1,18}")) {
                        target.put(key, Long.parseLong(value));
                    } else if (value.equals("true") || value.equals("false")) {
                        target.put(key, Boolean.parseBoolean(value));
                    } else {
                        target.put(key, value);
                    }
                });
    }
}
