// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A type as ClickHouse prints it, such as {@code Map(String, Array(UInt8))}.
 *
 * @param label the name of a tuple's element, or an empty string
 * @param arguments the texts between its parentheses
 */
record ClickHouseType(String label, String name, List<String> arguments) {
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "(?s)(?:(\\w+)\\s+|`((?:[^`\\\\]|\\\\.)*+)`\\s+)?(\\w+)(?:\\((.*)\\))?");

    /** Text in an unknown syntax becomes the name of a type without arguments. */
    static ClickHouseType parse(String text) {
        Matcher type = SYNTAX.matcher(text.strip());
        if (!type.matches()) {
            return new ClickHouseType("", text, List.of());
        }
        String label =
                type.group(2) == null
                        ? Objects.requireNonNullElse(type.group(1), "")
                        : type.group(2).replaceAll("\\\\(.)", "$1");
        return new ClickHouseType(
                label, type.group(3), type.group(4) == null ? List.of() : split(type.group(4)));
    }

    /** Splits at the commas outside of parentheses and quotes. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        int depth = 0;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
            } else if (quote != 0) {
                quote = c == quote ? 0 : quote;
            } else if (c == '\'' || c == '`') {
                quote = c;
            } else if (c == '(' || c == ')') {
                depth += c == '(' ? 1 : -1;
            } else if (c == ',' && depth == 0) {
                parts.add(text.substring(start, i).strip());
                start = i + 1;
            }
        }
        parts.add(text.substring(start).strip());
        return parts;
    }

    /** Returns the last argument, which is the type of the values in all types that wrap one. */
    ClickHouseType wrapped() {
        return parse(arguments.getLast());
    }

    /** Returns the type of the single values inside of arrays, maps and wrappers. */
    ClickHouseType innermost() {
        return switch (name) {
            case "Array", "Map", "Nullable", "LowCardinality", "SimpleAggregateFunction" ->
                    wrapped().innermost();
            default -> this;
        };
    }
}
