// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import com.fasterxml.jackson.core.JsonParser;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the fields that a query uses from JSON in one pass, and creates no objects for the others.
 */
final class PayloadFields {
    private final Field root = new Field();
    private final FieldTypes.Reader types = new FieldTypes.Reader();
    private int slots;

    private static final class Field {
        private final Map<String, Field> children = new HashMap<>();

        /** The index of the value, or -1 if only children are used. */
        private int slot = -1;
    }

    /** Registers a path, and returns the index of its value in the result of {@link #read}. */
    int slot(List<String> path) {
        Field field = root;
        for (String name : path) {
            field = field.children.computeIfAbsent(name, _ -> new Field());
        }
        if (field.slot < 0) {
            field.slot = slots++;
        }
        return field.slot;
    }

    FieldTypes declaredTypes(SinkRecord record) {
        return record.headers().isEmpty() ? FieldTypes.NONE : types.read(record.headers());
    }

    /** Returns the registered fields. All are null for a tombstone or an empty value. */
    @Nullable Object[] read(byte @Nullable [] json) {
        @Nullable Object[] values = new Object[slots];
        if (json == null) {
            return values;
        }
        try (JsonParser parser = JsonReader.open(json)) {
            if (parser.nextToken() != null) {
                read(root, parser, new JsonReader(parser), values);
            }
            JsonReader.requireEnd(parser);
            return values;
        } catch (IOException e) {
            throw JsonReader.invalid(e);
        }
    }

    private static void read(
            Field field, JsonParser parser, JsonReader reader, @Nullable Object[] values)
            throws IOException {
        if (field.slot >= 0) {
            assign(field, reader.value(), values);
        } else if (parser.isExpectedStartObjectToken()) {
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                Field child = field.children.get(name);
                parser.nextToken();
                if (child == null) {
                    parser.skipChildren();
                } else {
                    assign(child, null, values); // The last of two equal names wins.
                    read(child, parser, reader, values);
                }
            }
        } else {
            parser.skipChildren();
        }
    }

    private static void assign(Field field, @Nullable Object value, @Nullable Object[] values) {
        if (field.slot >= 0) {
            values[field.slot] = value;
        }
        if (!field.children.isEmpty()) {
            field.children.forEach(
                    (name, child) ->
                            assign(
                                    child,
                                    value instanceof Map<?, ?> object ? object.get(name) : null,
                                    values));
        }
    }
}
