// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts field tables to JSON's types and back. Unlike {@link Tables}, it loses only the width of
 * numbers: a value for which JSON has no type becomes a map with one key, such as {@code
 * {"$timestamp": 0}}.
 */
final class TypedArguments {
    private static final String TIMESTAMP = "$timestamp";
    private static final String DECIMAL = "$decimal";
    private static final String BINARY = "$binary";
    private static final String DOUBLE = "$double";

    private TypedArguments() {}

    static Map<String, @Nullable Object> of(FieldTable table) {
        Map<String, @Nullable Object> values = new TreeMap<>();
        table.values().forEach((name, value) -> values.put(name, of(value)));
        return values;
    }

    private static @Nullable Object of(FieldValue field) {
        return switch (field.value()) {
            case FieldTable table -> of(table);
            case List<?> list -> list.stream().map(it -> of((FieldValue) it)).toList();
            case Instant time -> Map.of(TIMESTAMP, time.getEpochSecond());
            case BigDecimal number -> Map.of(DECIMAL, number.toPlainString());
            case LongString binary ->
                    Map.of(BINARY, Base64.getEncoder().encodeToString(binary.bytes()));
            case Double number when !Double.isFinite(number) -> Map.of(DOUBLE, number.toString());
            case null, default -> field.value();
        };
    }

    /**
     * Returns the table that {@link #of} converts to these values.
     *
     * @param maxBytes the maximum size of the encoded table
     * @throws IllegalArgumentException if there is none
     */
    static FieldTable table(Map<String, @Nullable Object> values, int maxBytes) {
        ByteBuf encoded = Unpooled.buffer();
        try {
            FieldTable.of(fields(values)).write(encoded);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException _) {
            throw notStorable();
        }
        if (encoded.readableBytes() > maxBytes) {
            throw new IllegalArgumentException(
                    "the arguments have %d bytes, and the maximum is %d"
                            .formatted(encoded.readableBytes(), maxBytes));
        }
        FieldTable table = FieldTable.read(encoded);
        if (!of(table).equals(values)) {
            throw notStorable();
        }
        return table;
    }

    private static IllegalArgumentException notStorable() {
        return new IllegalArgumentException(
                "AMQP cannot store these arguments: a name has more than 255 bytes, or a"
                        + " $timestamp, $decimal, $binary or $double is invalid");
    }

    private static Map<String, @Nullable Object> fields(Map<?, ?> values) {
        Map<String, @Nullable Object> fields = new TreeMap<>();
        values.forEach((name, value) -> fields.put(String.valueOf(name), field(value)));
        return fields;
    }

    private static @Nullable Object field(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(TypedArguments::field).toList();
        }
        if (!(value instanceof Map<?, ?> map)) {
            return value;
        }
        if (map.size() != 1) {
            return fields(map);
        } else if (map.get(TIMESTAMP) instanceof Long seconds) {
            return Instant.ofEpochSecond(seconds);
        } else if (map.get(DECIMAL) instanceof String number) {
            return decimal(number);
        } else if (map.get(BINARY) instanceof String base64) {
            return Base64.getDecoder().decode(base64);
        }
        return map.get(DOUBLE) instanceof String number ? Double.valueOf(number) : fields(map);
    }

    /** A decimal is a 32-bit integer with a scale of up to 255 (AMQP 0-9-1, 4.2.5.5). */
    private static BigDecimal decimal(String number) {
        if (!number.matches("-?[0-9]{1,10}(\\.[0-9]{1,255})?")) {
            throw notStorable();
        }
        return new BigDecimal(number);
    }
}
