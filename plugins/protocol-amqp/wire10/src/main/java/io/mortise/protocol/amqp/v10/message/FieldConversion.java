// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Converts between AMQP 1.0 values and the field tables of AMQP 0-9-1. */
public final class FieldConversion {
    private static final int MAX_SHORT_STRING_BYTES = 255;

    private FieldConversion() {}

    /** Returns true if a field of multiple symbols has the given one. */
    public static boolean contains(Symbol @Nullable [] symbols, String wanted) {
        return symbols != null
                && Arrays.stream(symbols).anyMatch(it -> wanted.equals(String.valueOf(it)));
    }

    static boolean isShortString(String text) {
        return ByteBufUtil.utf8Bytes(text) <= MAX_SHORT_STRING_BYTES;
    }

    /** Converts a map. Entries whose name is too long for a table are left out. */
    public static FieldTable toTable(@Nullable Map<?, ?> map) {
        if (map == null || map.isEmpty()) {
            return FieldTable.EMPTY;
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        map.forEach(
                (key, value) -> {
                    String name = String.valueOf(key);
                    if (isShortString(name)) {
                        fields.put(name, toField(value));
                    }
                });
        // Reading checks the depth, so that a table is never stored that cannot be read again.
        ByteBuf encoded = Unpooled.buffer();
        FieldTable.of(fields).write(encoded);
        return FieldTable.read(encoded);
    }

    /** Returns the nearest value that a field table can hold, or null if there is none. */
    static @Nullable Object toField(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case String _,
                    Boolean _,
                    Byte _,
                    Short _,
                    Integer _,
                    Long _,
                    Float _,
                    Double _,
                    Instant _ ->
                    value;
            case UnsignedLong number when number.longValue() < 0 -> number.toString();
            case UnsignedByte _, UnsignedShort _, UnsignedInteger _, UnsignedLong _ ->
                    ((Number) value).longValue();
            case Symbol _, UUID _, Character _ -> value.toString();
            case Binary binary -> bytes(binary);
            case Map<?, ?> map -> toTable(map);
            case List<?> list ->
                    list.stream().<@Nullable Object>map(FieldConversion::toField).toList();
            case Object array when array.getClass().isArray() ->
                    toField(
                            IntStream.range(0, Array.getLength(array))
                                    .mapToObj(i -> Array.get(array, i))
                                    .toList());
            default -> null;
        };
    }

    /** Returns a copy of the bytes of a binary value. */
    public static byte[] bytes(Binary binary) {
        return binary.getLength() == 0 ? new byte[0] : binary.asByteArray();
    }

    /** Converts a table to a map with strings as keys. */
    public static Map<String, @Nullable Object> fromTable(FieldTable table) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        table.values().forEach((name, value) -> map.put(name, fromField(value)));
        return map;
    }

    static @Nullable Object fromField(FieldValue field) {
        return switch (field.value()) {
            case Long number -> wholeNumber(field.type(), number);
            case Double number when field.type() == 'f' -> number.floatValue();
            case BigDecimal number -> number.toPlainString();
            case LongString binary -> new Binary(binary.bytes());
            case Instant time ->
                    Date.from(
                            Instant.ofEpochMilli(TimeUnit.SECONDS.toMillis(time.getEpochSecond())));
            case FieldTable table -> fromTable(table);
            case List<?> list ->
                    list.stream().<@Nullable Object>map(it -> fromField((FieldValue) it)).toList();
            case null, default -> field.value();
        };
    }

    private static Object wholeNumber(char type, long number) {
        return switch (type) {
            case 'b' -> (byte) number;
            case 'B' -> UnsignedByte.valueOf((byte) number);
            case 's' -> (short) number;
            case 'u' -> UnsignedShort.valueOf((short) number);
            case 'I' -> (int) number;
            case 'i' -> UnsignedInteger.valueOf(number);
            default -> number;
        };
    }
}
