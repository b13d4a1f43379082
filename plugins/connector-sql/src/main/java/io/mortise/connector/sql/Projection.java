// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Computes the value and the key of a result from a row. */
final class Projection<R> {
    private final @Nullable Evaluator<R> star;
    private final Map<String, Evaluator<R>> columns = new LinkedHashMap<>();
    private final Set<String> excluded;
    private final @Nullable Evaluator<R> key;
    private final @Nullable Evaluator<R> bareValue;

    Projection(
            TermCompiler<R> compiler,
            QueryParser.Parsed statement,
            @Nullable Term key,
            @Nullable Term bareValue) {
        Term all = statement.star();
        this.excluded = statement.excluded();
        if (bareValue != null && !excluded.isEmpty()) {
            throw bareValue.invalid(
                    "this value replaces the result, so EXCLUDE would have no effect");
        }
        this.star =
                all == null || (statement.columns().isEmpty() && excluded.isEmpty())
                        ? null
                        : compiler.compile(all);
        statement.columns().forEach((name, term) -> columns.put(name, compiler.compile(term)));
        this.key = key == null ? null : compiler.compile(key);
        this.bareValue = bareValue == null ? null : compiler.compile(bareValue);
    }

    /** Returns true for a plain {@code SELECT *}, whose result is the input. */
    boolean copiesInput() {
        return columns.isEmpty() && excluded.isEmpty() && !isBare();
    }

    /** Returns true if a result is the text of one expression instead of a JSON object. */
    boolean isBare() {
        return bareValue != null;
    }

    byte[] value(R row) {
        return value(row, Set.of());
    }

    byte[] value(R row, Set<String> omittedColumns) {
        if (bareValue != null) {
            Object value = bareValue.evaluate(row);
            if (value == null) {
                throw new IllegalArgumentException(
                        QuerySettings.OUTPUT_VALUE
                                + " is NULL; skip such rows with a condition, or use coalesce");
            }
            return Casts.text(value).getBytes(UTF_8);
        }
        var json = new StringBuilder(128).append('{');
        Object payload = star == null ? null : star.evaluate(row);
        if (payload instanceof Map<?, ?> fields) {
            fields.forEach(
                    (name, value) -> {
                        if (!columns.containsKey((String) name)
                                && !excluded.contains((String) name)) {
                            JsonWriter.appendField(json, (String) name, value);
                        }
                    });
        } else if (payload != null) {
            throw Values.expected("an object for *", payload);
        }
        for (Map.Entry<String, Evaluator<R>> column : columns.entrySet()) {
            if (omittedColumns.contains(column.getKey())) {
                continue;
            }
            try {
                JsonWriter.appendField(
                        json, column.getKey(), plain(column.getValue().evaluate(row)));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "column " + column.getKey() + ": " + e.getMessage(), e);
            }
        }
        return json.append('}').toString().getBytes(UTF_8);
    }

    /** Avoids Java's exponent for numbers such as epoch seconds. */
    private static @Nullable Object plain(@Nullable Object value) {
        return value instanceof Double real && Math.abs(real) >= 1e7 && Math.abs(real) < 1e16
                ? new VerbatimNumber(Casts.text(real), real)
                : value;
    }

    byte @Nullable [] key(R row, byte @Nullable [] defaultKey) {
        if (key == null) {
            return defaultKey;
        }
        Object value = key.evaluate(row);
        return value == null ? null : Casts.text(value).getBytes(UTF_8);
    }
}
