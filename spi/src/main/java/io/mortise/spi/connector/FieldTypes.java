// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The types that the fields of a JSON value have in the source system. They are carried in the
 * record header {@value #HEADER}, for example as {@code
 * id=int32&price=decimal(10,2)&after/day=date}. Names are URL-encoded, and a slash descends into an
 * object or array. Immutable.
 */
public final class FieldTypes {
    /** The name of the record header. */
    public static final String HEADER = "__mortise.types";

    /** The types of a record without that header. */
    public static final FieldTypes NONE = new FieldTypes(Map.of());

    /** The maximum number of entries that are read from a header. Further entries are ignored. */
    public static final int MAX_FIELDS = 4096;

    /** The entry of a {@link #whole} value. Readers before release 0.10.0 ignore it. */
    private static final String WHOLE = "=whole";

    private static final int MAX_DEPTH = 200;
    private static final String PLACEHOLDER = "__debezium_unavailable_value";
    private static final String BINARY_PLACEHOLDER =
            Base64.getEncoder().encodeToString(PLACEHOLDER.getBytes(UTF_8));

    private final Map<List<String>, FieldType> byPath;
    private final Map<String, FieldType> topLevel;
    private final List<String> unchanged;
    private final List<String> removed;
    private final boolean whole;

    /** Creates types from the paths of fields, in the map's order. */
    public FieldTypes(Map<List<String>, FieldType> byPath) {
        this(byPath, false);
    }

    /**
     * Creates the types of a value that may be {@link #whole}.
     *
     * @since 1.2
     */
    public FieldTypes(Map<List<String>, FieldType> byPath, boolean whole) {
        this.whole = whole;
        this.byPath = Collections.unmodifiableMap(new LinkedHashMap<>(byPath));
        Map<String, FieldType> named = new LinkedHashMap<>();
        List<String> absent = new ArrayList<>();
        byPath.forEach(
                (path, type) -> {
                    if (path.size() == 1 && type.kind() == FieldType.Kind.REMOVED) {
                        absent.add(path.getFirst());
                    } else if (path.size() == 1) {
                        named.put(path.getFirst(), type);
                    }
                });
        this.topLevel = Collections.unmodifiableMap(named);
        this.removed = List.copyOf(absent);
        this.unchanged =
                named.entrySet().stream()
                        .filter(it -> it.getValue().unchanged())
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** Returns all types by the paths of their fields. */
    public Map<List<String>, FieldType> byPath() {
        return byPath;
    }

    /** Returns the types of the top-level fields by name, without the {@link #removed} ones. */
    public Map<String, FieldType> topLevel() {
        return topLevel;
    }

    /** Returns the names of the top-level fields that are {@link FieldType#unchanged}. */
    public List<String> unchanged() {
        return unchanged;
    }

    /** Returns the names of the top-level fields that are {@link FieldType.Kind#REMOVED}. */
    public List<String> removed() {
        return removed;
    }

    /**
     * Returns true if the value replaces its whole row, so that a sink must not keep the stored
     * values of fields that it lacks.
     *
     * @since 1.2
     */
    public boolean whole() {
        return whole;
    }

    /** Returns the types of the fields nested in the given field, with paths relative to it. */
    public FieldTypes below(String field) {
        return move(
                path ->
                        path.size() > 1 && path.getFirst().equals(field)
                                ? path.subList(1, path.size())
                                : List.of());
    }

    /**
     * Returns the same types with their paths mapped by a function. A type whose new path is empty
     * is dropped.
     */
    public FieldTypes move(UnaryOperator<List<String>> newPath) {
        Map<List<String>, FieldType> moved = new LinkedHashMap<>();
        byPath.forEach((path, type) -> moved.put(newPath.apply(path), type));
        moved.remove(List.<String>of());
        return new FieldTypes(moved, whole);
    }

    /**
     * Returns true for the text that Debezium writes in place of an unchanged value. Records that
     * come from Kafka Connect have it instead of {@link FieldType#unchanged}.
     */
    public static boolean isPlaceholder(@Nullable String text) {
        return PLACEHOLDER.equals(text) || BINARY_PLACEHOLDER.equals(text);
    }

    /** Encodes the types as a record header, which many records can share. */
    public Header toHeader() {
        var text = new StringJoiner("&");
        if (whole) {
            text.add(WHOLE);
        }
        byPath.forEach(
                (path, type) ->
                        text.add(
                                path.stream()
                                                .map(name -> URLEncoder.encode(name, UTF_8))
                                                .collect(Collectors.joining("/"))
                                        + "="
                                        + type));
        return new Header(HEADER, text.toString().getBytes(UTF_8));
    }

    private static FieldTypes parse(byte[] header) {
        Map<List<String>, FieldType> types = new LinkedHashMap<>();
        String[] entries = new String(header, UTF_8).split("&", MAX_FIELDS + 1);
        for (int i = 0; i < Math.min(entries.length, MAX_FIELDS); i++) {
            String[] parts = entries[i].split("=", 2);
            FieldType type = parts.length == 2 ? FieldType.parse(parts[1]) : null;
            if (type != null) {
                try {
                    types.put(
                            Stream.of(parts[0].split("/", MAX_DEPTH))
                                    .map(name -> URLDecoder.decode(name, UTF_8))
                                    .toList(),
                            type);
                } catch (IllegalArgumentException malformed) {
                    // The field is treated like any other field without a type.
                }
            }
        }
        return new FieldTypes(types, entries[0].equals(WHOLE));
    }

    /**
     * Reads the types from record headers, and parses the header only when its value changes. Not
     * thread-safe.
     */
    public static final class Reader {
        private byte[] header = new byte[0];
        private FieldTypes types = NONE;

        /** Returns the types that the headers declare. Unknown types are ignored. */
        public FieldTypes read(List<Header> headers) {
            for (Header each : headers) {
                if (each.name().equals(HEADER) && each.value() != null) {
                    if (!Arrays.equals(header, each.value())) {
                        header = each.value();
                        types = parse(header);
                    }
                    return types;
                }
            }
            return NONE;
        }
    }
}
