// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Casts fields, or a whole key or value, to another type. */
final class CastTransform implements Transform {
    /** The maximum length and exponent of a number. Arithmetic on far larger ones takes minutes. */
    private static final int MAX_DIGITS = 1_000;

    private final Side side;
    private final Map<String, Type> fields = new LinkedHashMap<>();
    private final @Nullable Type whole;
    private final TypeChange types;

    private enum Type {
        INT8,
        INT16,
        INT32,
        INT64,
        FLOAT32,
        FLOAT64,
        BOOLEAN,
        STRING;

        static Type of(String text) {
            for (Type type : values()) {
                if (type.name().equalsIgnoreCase(text)) {
                    return type;
                }
            }
            throw new IllegalArgumentException(
                    "spec has the type '"
                            + text
                            + "'; valid values are "
                            + Arrays.stream(values())
                                    .map(it -> it.name().toLowerCase(Locale.ROOT))
                                    .collect(Collectors.joining(", ")));
        }
    }

    CastTransform(Side side, Settings settings) {
        this.side = side;
        this.types = TypeChange.drop(side, fields.keySet());
        List<String> spec = settings.list("spec");
        whole =
                spec.size() == 1 && !spec.getFirst().contains(":")
                        ? Type.of(spec.getFirst())
                        : null;
        if (whole == null) {
            Pairs.of("spec", spec).forEach((field, type) -> fields.put(field, Type.of(type)));
        }
    }

    @Override
    public boolean apply(TransformedRecord record) {
        types.apply(record);
        if (whole != null) {
            JsonNode node = record.get(side);
            record.set(side, node == null ? null : cast(side.text(), node, whole));
            return true;
        }
        ObjectNode object = record.object(side);
        if (object != null) {
            fields.forEach(
                    (field, type) -> {
                        JsonNode value = object.path(field);
                        object.set(field, cast(field, value, type));
                    });
            record.set(side, object);
        }
        return true;
    }

    private static JsonNode cast(String name, JsonNode value, Type type) {
        if (value.isNull() || value.isMissingNode()) {
            return NullNode.getInstance();
        }
        if (value.isContainerNode()) {
            throw new IllegalArgumentException(name + " is an object or array and cannot be cast");
        }
        return switch (type) {
            case INT8 -> whole(name, value, Byte.MIN_VALUE, Byte.MAX_VALUE);
            case INT16 -> whole(name, value, Short.MIN_VALUE, Short.MAX_VALUE);
            case INT32 -> whole(name, value, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case INT64 -> whole(name, value, Long.MIN_VALUE, Long.MAX_VALUE);
            case FLOAT32 -> finite(name, value, new FloatNode(number(name, value).floatValue()));
            case FLOAT64 -> finite(name, value, new DoubleNode(number(name, value).doubleValue()));
            case BOOLEAN -> flag(name, value);
            case STRING -> new TextNode(value.asText());
        };
    }

    private static JsonNode finite(String name, JsonNode value, JsonNode result) {
        if (Double.isInfinite(result.doubleValue())) {
            throw mismatch(name, value, "a number in the range of the floating-point type");
        }
        return result;
    }

    private static JsonNode whole(String name, JsonNode value, long least, long most) {
        if (value.isTextual() && !value.textValue().strip().matches("[+-]?\\d+")) {
            throw mismatch(name, value, "a whole number");
        }
        BigInteger number = number(name, value).setScale(0, RoundingMode.DOWN).toBigInteger();
        if (number.bitLength() > 63 || number.longValue() < least || number.longValue() > most) {
            throw mismatch(name, value, "a whole number from " + least + " to " + most);
        }
        return new LongNode(number.longValue());
    }

    private static BigDecimal number(String name, JsonNode value) {
        if (value.isBoolean()) {
            return value.booleanValue() ? BigDecimal.ONE : BigDecimal.ZERO;
        }
        try {
            if (value.isNumber() || value.textValue().length() <= MAX_DIGITS) {
                BigDecimal number =
                        value.isNumber()
                                ? value.decimalValue()
                                : new BigDecimal(value.textValue().strip());
                if (Math.abs((long) number.scale()) <= MAX_DIGITS) {
                    return number;
                }
            }
            throw mismatch(name, value, "a number of at most " + MAX_DIGITS + " digits");
        } catch (NumberFormatException e) {
            throw mismatch(name, value, "a number");
        }
    }

    private static JsonNode flag(String name, JsonNode value) {
        if (value.isTextual()) {
            String text = value.textValue().strip();
            if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
                throw mismatch(name, value, "true or false");
            }
            return BooleanNode.valueOf(text.equalsIgnoreCase("true"));
        }
        return BooleanNode.valueOf(number(name, value).signum() != 0);
    }

    private static IllegalArgumentException mismatch(String name, JsonNode value, String wanted) {
        String text = value.asText();
        return new IllegalArgumentException(
                name
                        + " is '"
                        + text.substring(0, Math.min(text.length(), 40))
                        + "' and not "
                        + wanted);
    }
}
