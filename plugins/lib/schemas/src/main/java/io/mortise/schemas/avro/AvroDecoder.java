// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.schemas.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.schemas.FormatJson;

import org.apache.avro.Schema;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;

/** Decodes one Avro value to JSON. Encoded lengths are checked against the remaining input. */
public final class AvroDecoder {
    private static final int DEEPEST = 500;

    /** The maximum number of items that occupy no bytes. More are treated as corrupt input. */
    private static final int MAX_EMPTY_ITEMS = 10_000;

    private static final int VALUES_PER_BYTE = 8;
    private static final int MAX_EMPTY_VALUES = 100_000;

    private final ByteBuffer in;
    private int depth;

    /** The number of items that all further arrays and maps may have together. */
    private long itemsLeft;

    /** Limits the values that occupy no bytes, of which nested records can have billions. */
    private long maxValues;

    private long valuesRead;

    private boolean keeps = true;

    /** The field names, keys and indexes that lead to the current value. */
    private final Deque<Object> path = new ArrayDeque<>();

    public AvroDecoder(ByteBuffer in) {
        this.maxValues = (long) VALUES_PER_BYTE * in.remaining() + MAX_EMPTY_VALUES;
        this.in = in.order(ByteOrder.LITTLE_ENDIAN);
        this.itemsLeft = (long) in.remaining() + MAX_EMPTY_ITEMS;
    }

    /**
     * Decodes a value that must span the whole input.
     *
     * @throws IllegalArgumentException if the input does not match the schema
     */
    public JsonNode all(Schema schema) {
        JsonNode value;
        try {
            value = read(schema);
        } catch (IllegalArgumentException e) {
            String where = path.stream().map(it -> "/" + it).collect(Collectors.joining());
            throw path.isEmpty()
                    ? e
                    : new IllegalArgumentException(e.getMessage() + " at " + where, e);
        }
        if (in.hasRemaining()) {
            throw new IllegalArgumentException(in.remaining() + " bytes are left over");
        }
        return value;
    }

    /** Like {@link #all}, for Confluent's serializers, which write plain bytes without a length. */
    public JsonNode allAfterId(Schema schema) {
        return schema.getType() == Schema.Type.BYTES
                ? FormatJson.NODES.binaryNode(bytes(in.remaining()))
                : all(schema);
    }

    /** Like {@link #allAfterId}, but keeps nothing. */
    public void check(Schema schema) {
        keeps = false;
        allAfterId(schema);
    }

    /** Lowers the number of values, with those in records, arrays and maps, that may be decoded. */
    public AvroDecoder limitedTo(int values) {
        maxValues = Math.min(maxValues, values);
        return this;
    }

    public long valuesRead() {
        return valuesRead;
    }

    private JsonNode read(Object name, Schema schema) {
        path.addLast(name);
        JsonNode value = read(schema);
        path.removeLast();
        return keeps ? value : FormatJson.NODES.nullNode();
    }

    private JsonNode read(Schema schema) {
        if (++valuesRead > maxValues) {
            throw new IllegalArgumentException("it has too many values");
        }
        if (++depth > DEEPEST) {
            throw new IllegalArgumentException("it is nested deeper than " + DEEPEST + " levels");
        }
        JsonNode value =
                switch (schema.getType()) {
                    case NULL -> FormatJson.NODES.nullNode();
                    case BOOLEAN -> FormatJson.NODES.booleanNode(flag());
                    case INT -> LogicalTypes.fromNumber(schema, small());
                    case LONG -> LogicalTypes.fromNumber(schema, number());
                    case FLOAT -> decimal(need(Float.BYTES).getFloat());
                    case DOUBLE -> decimal(need(Double.BYTES).getDouble());
                    case STRING -> FormatJson.NODES.textNode(text());
                    case BYTES -> binary(schema, bytes(length()));
                    case FIXED -> binary(schema, bytes(schema.getFixedSize()));
                    case ENUM -> FormatJson.NODES.textNode(pick(schema.getEnumSymbols()));
                    case UNION -> read(pick(schema.getTypes()));
                    case RECORD -> record(schema);
                    case ARRAY -> array(schema);
                    case MAP -> map(schema);
                };
        depth--;
        return value;
    }

    private static JsonNode binary(Schema schema, byte[] bytes) {
        JsonNode decimal = LogicalTypes.fromBytes(schema, bytes);
        return decimal == null
                ? FormatJson.NODES.textNode(Base64.getEncoder().encodeToString(bytes))
                : decimal;
    }

    /** Converts a float. NaN and infinities become strings, because JSON has no such numbers. */
    private static JsonNode decimal(float number) {
        return Float.isFinite(number)
                ? FormatJson.NODES.numberNode(number)
                : FormatJson.NODES.textNode(Float.toString(number));
    }

    private static JsonNode decimal(double number) {
        return Double.isFinite(number)
                ? FormatJson.NODES.numberNode(number)
                : FormatJson.NODES.textNode(Double.toString(number));
    }

    private <T> T pick(List<T> choices) {
        long index = number();
        if (index < 0 || index >= choices.size()) {
            throw new IllegalArgumentException(
                    "enum or union index " + index + " is invalid for size " + choices.size());
        }
        return choices.get((int) index);
    }

    private ObjectNode record(Schema schema) {
        ObjectNode object = FormatJson.NODES.objectNode();
        for (Schema.Field field : schema.getFields()) {
            object.set(field.name(), read(field.name(), field.schema()));
        }
        return object;
    }

    private ArrayNode array(Schema schema) {
        ArrayNode array = FormatJson.NODES.arrayNode();
        for (long count = block(); count > 0; count = block()) {
            for (long i = 0; i < count; i++) {
                array.add(read(array.size(), schema.getElementType()));
            }
        }
        return array;
    }

    private ObjectNode map(Schema schema) {
        ObjectNode object = FormatJson.NODES.objectNode();
        for (long count = block(); count > 0; count = block()) {
            for (long i = 0; i < count; i++) {
                String key = text();
                object.set(key, read(key, schema.getValueType()));
            }
        }
        return object;
    }

    private long block() {
        long count = number();
        if (count < 0) {
            long size = number();
            count = -count;
            if (size < 0 || size > in.remaining()) {
                throw tooShort();
            }
        }
        if (count < 0 || count > (long) in.remaining() + MAX_EMPTY_ITEMS) {
            throw tooShort();
        }
        itemsLeft -= count;
        if (itemsLeft < 0) {
            throw new IllegalArgumentException(
                    "it has more than " + MAX_EMPTY_ITEMS + " items without any bytes");
        }
        return count;
    }

    private long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = need(1).get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new IllegalArgumentException("a number has more than 64 bits");
    }

    /** Libraries disagree on the meaning of other bytes. */
    private boolean flag() {
        byte flag = need(1).get();
        if (flag != 0 && flag != 1) {
            throw new IllegalArgumentException("a boolean is neither 0 nor 1");
        }
        return flag == 1;
    }

    private long small() {
        long number = number();
        if (number < Integer.MIN_VALUE || number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("a number has more than 32 bits");
        }
        return number;
    }

    private int length() {
        long length = number();
        if (length < 0 || length > in.remaining()) {
            throw tooShort();
        }
        return (int) length;
    }

    private String text() {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes(length()))).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("a string is not valid UTF-8", e);
        }
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[Math.min(length, in.remaining())];
        need(length).get(bytes);
        return bytes;
    }

    private ByteBuffer need(int bytes) {
        if (in.remaining() < bytes) {
            throw tooShort();
        }
        return in;
    }

    private static IllegalArgumentException tooShort() {
        return new IllegalArgumentException("it ends too early");
    }
}
