// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping.bson;

import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Declares the types that relaxed extended JSON hides: those of a document's own scalar fields, and
 * every nested 64-bit integer that would be read back as a 32-bit one.
 */
public final class DocumentTypes {
    /** Keeps the header small. A document that needs more must be written in canonical form. */
    private static final int MAX_PATHS = 1_000;

    private final Map<List<String>, FieldType> types = new LinkedHashMap<>();
    private final List<String> path = new ArrayList<>();
    private final boolean replaces;
    private boolean complete = true;

    /**
     * Also marks the fields that an update has {@code removed}, unless the document has them again.
     *
     * @param replaces true if the document has replaced another, whose fields are unknown
     */
    public DocumentTypes(BsonDocument document, List<String> removed, boolean replaces) {
        this.replaces = replaces;
        document.forEach(
                (name, value) -> {
                    FieldType.Kind kind = kind(value);
                    if (kind != null && types.size() < MAX_PATHS) {
                        types.put(List.of(name), FieldType.of(kind));
                    } else {
                        findLongs(name, value);
                    }
                });
        for (String name : removed) {
            if (!document.containsKey(name) && types.size() < FieldTypes.MAX_FIELDS) {
                types.put(List.of(name), FieldType.of(FieldType.Kind.REMOVED));
            }
        }
    }

    private static FieldType.@Nullable Kind kind(BsonValue value) {
        return switch (value.getBsonType()) {
            case BOOLEAN -> FieldType.Kind.BOOLEAN;
            case INT64 -> FieldType.Kind.INT64;
            case DOUBLE -> FieldType.Kind.FLOAT64;
            case DECIMAL128 -> FieldType.Kind.DECIMAL;
            case STRING, OBJECT_ID -> FieldType.Kind.STRING;
            case BINARY -> FieldType.Kind.BYTES;
            case DATE_TIME -> FieldType.Kind.TIMESTAMP;
            default -> null;
        };
    }

    private void findLongs(String name, BsonValue value) {
        path.add(name);
        if (value instanceof BsonDocument document) {
            document.forEach(this::findLongs);
        } else if (value instanceof BsonArray array) {
            int index = 0;
            for (BsonValue element : array) {
                findLongs(Integer.toString(index++), element);
            }
        } else if (value instanceof BsonInt64 number && number.longValue() == number.intValue()) {
            complete = types.size() < MAX_PATHS;
            if (complete) {
                types.put(List.copyOf(path), FieldType.of(FieldType.Kind.INT64));
            }
        }
        path.removeLast();
    }

    /** Returns false if the header lacks some 64-bit integers. */
    public boolean complete() {
        return complete;
    }

    /** Returns the header that declares the types, or none if there is nothing to declare. */
    public List<Header> headers() {
        return types.isEmpty() && !replaces
                ? List.of()
                : List.of(new FieldTypes(types, replaces).toHeader());
    }
}
