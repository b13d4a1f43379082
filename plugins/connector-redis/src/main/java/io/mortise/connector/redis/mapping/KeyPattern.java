// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A key name template with the placeholders {@code ${topic}}, {@code ${key}} and {@code
 * ${value.a.b}}.
 */
final class KeyPattern {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}]*)}");
    private static final String OF_THE_VALUE = "value.";

    /** Alternating literal text and placeholder names. */
    private final List<String> parts = new ArrayList<>();

    /**
     * Parses a pattern.
     *
     * @throws IllegalArgumentException if the pattern contains an unknown placeholder
     */
    KeyPattern(String text) {
        Matcher reference = REFERENCE.matcher(text);
        int end = 0;
        while (reference.find()) {
            String name = reference.group(1);
            if (!name.equals("topic") && !name.equals("key") && !name.startsWith(OF_THE_VALUE)) {
                throw new IllegalArgumentException(
                        "supports ${topic}, ${key} and ${value.FIELD}, not ${" + name + "}");
            }
            parts.add(text.substring(end, reference.start()));
            parts.add(name);
            end = reference.end();
        }
        parts.add(text.substring(end));
    }

    /** Returns true if the name depends on the key of the record. */
    boolean usesRecordKey() {
        return IntStream.range(0, parts.size())
                .anyMatch(i -> i % 2 == 1 && parts.get(i).equals("key"));
    }

    byte[] of(SinkRecord source, @Nullable Value value) throws RecordMappingException {
        var key = new ByteArrayOutputStream();
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            key.writeBytes(i % 2 == 0 ? part.getBytes(UTF_8) : resolved(part, source, value));
        }
        return key.toByteArray();
    }

    private static byte[] resolved(String name, SinkRecord source, @Nullable Value value)
            throws RecordMappingException {
        if (name.equals("topic")) {
            return source.origin().getBytes(UTF_8);
        }
        if (name.equals("key")) {
            byte[] key = source.key();
            if (key == null) {
                throw new RecordMappingException("it has no key, which redis.key refers to");
            }
            return key;
        }
        String path = name.substring(OF_THE_VALUE.length());
        JsonNode at = value == null ? null : value.json();
        for (String field : path.split("\\.", -1)) {
            at = at == null ? null : at.get(field);
        }
        if (at == null || at.isNull()) {
            throw new RecordMappingException(
                    "its value has no field '" + path + "', which redis.key refers to");
        }
        return Value.bytes(at);
    }
}
