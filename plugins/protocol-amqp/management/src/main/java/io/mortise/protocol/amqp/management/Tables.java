// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts field tables (arguments and headers) to and from JSON. */
final class Tables {
    private Tables() {}

    /** Converts a JSON object to a field table. Integers become {@code long}s, as in RabbitMQ. */
    static FieldTable of(Map<String, @Nullable Object> json) {
        return FieldTable.of(json);
    }

    static Map<String, @Nullable Object> json(FieldTable table) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        table.values().forEach((name, value) -> json.put(name, json(value)));
        return json;
    }

    private static @Nullable Object json(FieldValue field) {
        return switch (field.value()) {
            case FieldTable table -> json(table);
            case List<?> list -> list.stream().map(element -> json((FieldValue) element)).toList();
            case Instant time -> time.getEpochSecond();
            case Boolean flag -> flag;
            case Number number -> number;
            case LongString binary -> text(binary);
            case null -> null;
            default -> field.value().toString();
        };
    }

    /** Returns a binary value as RabbitMQ's management API shows it. */
    private static String text(LongString binary) {
        String text = binary.text();
        return LongString.of(text).equals(binary)
                ? text
                : "Not UTF-8, base64 is: " + Base64.getEncoder().encodeToString(binary.bytes());
    }
}
