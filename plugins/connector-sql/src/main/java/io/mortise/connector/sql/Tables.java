// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Output;

import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Compiles the calls of {@code lookup}, and collects the topics that they read. Not thread-safe.
 */
final class Tables {
    private static final int MAX_KEY_COLUMNS = 16;

    private final Map<String, Table> tables = new LinkedHashMap<>();
    private final Supplier<Output> output;

    /** Reads one table, and keeps the latest parsed row for the other fields that a query reads. */
    private final class Table {
        private final String name;
        private byte @Nullable [] lastJson;
        private @Nullable Object lastRow;

        Table(String name) {
            this.name = name;
        }

        @Nullable Object row(StrictFunction.Arguments arguments) {
            List<Object> columns = new ArrayList<>();
            for (int i = 1; i < arguments.size(); i++) {
                columns.add(Values.scalar(arguments.get(i)));
            }
            byte[] json =
                    output.get()
                            .lookup(
                                    name,
                                    columns.size() == 1 && columns.getFirst() instanceof String text
                                            ? key(text)
                                            : join(columns));
            if (json == null) {
                return null;
            }
            if (!Arrays.equals(json, lastJson)) {
                try {
                    lastRow = JsonReader.parse(json);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(
                            "in table " + name + ", " + e.getMessage(), e);
                }
                if (lastRow instanceof Map<?, ?> fields
                        && fields.values().stream().anyMatch(IncompleteRow::isUnknown)) {
                    lastRow = new IncompleteRow(name, fields);
                }
                lastJson = json;
            }
            return lastRow;
        }
    }

    /** A row in which change capture left out a large value. Only its other fields can be read. */
    private static final class IncompleteRow extends AbstractMap<String, Object> {
        private final String table;
        private final Map<?, ?> fields;

        IncompleteRow(String table, Map<?, ?> fields) {
            this.table = table;
            this.fields = fields;
        }

        static boolean isUnknown(@Nullable Object value) {
            return value instanceof String text && FieldTypes.isPlaceholder(text);
        }

        @Override
        public @Nullable Object get(@Nullable Object name) {
            Object value = fields.get(name);
            if (isUnknown(value)) {
                throw rejection();
            }
            return value;
        }

        @Override
        public Set<Entry<String, Object>> entrySet() {
            throw rejection();
        }

        private IllegalArgumentException rejection() {
            return new IllegalArgumentException(
                    "the row of "
                            + table
                            + " lacks a value that an update left unchanged; set REPLICA IDENTITY"
                            + " FULL on the source table");
        }
    }

    Tables(Supplier<Output> output) {
        this.output = output;
    }

    List<String> names() {
        return List.copyOf(tables.keySet());
    }

    StrictFunction lookup(Term call) {
        Functions.requireArguments(call, 2, 1 + MAX_KEY_COLUMNS);
        Table table =
                call.arguments()
                        .getFirst()
                        .constant("the table", it -> tables.computeIfAbsent(it, Table::new));
        return StrictFunction.exactly(call.arguments().size(), table::row);
    }

    /**
     * Returns the key under which a record is found. Change capture writes keys as JSON, so {@code
     * {"id":7}}, {@code "7"} and {@code 7} are the same key. MongoDB's ObjectId counts as its
     * hexadecimal text.
     */
    static String key(String recordKey) {
        if (!recordKey.startsWith("{") && !recordKey.startsWith("\"")) {
            return recordKey;
        }
        try {
            Object json = JsonReader.parse(recordKey.getBytes(UTF_8));
            if (json instanceof Map<?, ?> envelope
                    && envelope.get("schema") instanceof Map
                    && envelope.containsKey("payload")) {
                json = envelope.get("payload");
            }
            return join(
                    json instanceof Map<?, ?> columns
                            ? columns.values()
                            : Collections.singleton(json));
        } catch (IllegalArgumentException notJson) {
            return recordKey;
        }
    }

    private static String join(Collection<?> columns) {
        List<String> texts = columns.stream().map(Tables::text).toList();
        return texts.size() == 1 ? texts.getFirst() : JsonWriter.text(texts);
    }

    private static String text(@Nullable Object column) {
        return switch (column) {
            case String text -> text;
            case Map<?, ?> bson when bson.size() == 1 && bson.get("$oid") instanceof String hex ->
                    hex;
            case Double real -> Casts.text(Values.normalized(real));
            case VerbatimNumber number when number.doubleValue() == 0 -> "0";
            case null, default -> JsonWriter.text(column);
        };
    }
}
