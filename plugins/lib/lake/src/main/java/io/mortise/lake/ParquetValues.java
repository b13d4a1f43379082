// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;

import org.apache.parquet.io.api.Binary;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;

/**
 * Converts JSON values to Parquet's physical types without rounding. A value that cannot be
 * converted causes an IllegalArgumentException, ArithmeticException or DateTimeException.
 */
final class ParquetValues {
    /** The maximum length of a quoted number, because parsing takes quadratic time. */
    private static final int MAX_NUMBER_LENGTH = 1_000;

    private ParquetValues() {}

    static Binary string(JsonNode member) {
        return member.isTextual() ? utf8(member.textValue()) : json(member);
    }

    static Binary json(JsonNode member) {
        return utf8(member.toString());
    }

    private static Binary utf8(String text) {
        require(text.codePoints().noneMatch(it -> Character.getType(it) == Character.SURROGATE));
        return Binary.fromString(text);
    }

    static Binary bytes(JsonNode member) {
        require(member.isTextual());
        return Binary.fromConstantByteArray(Base64.getDecoder().decode(member.textValue()));
    }

    /**
     * Returns the scalar inside a wrapper of MongoDB's extended JSON, or else the member itself.
     */
    static JsonNode unwrap(JsonNode member) {
        if (!member.isObject() || member.size() != 1) {
            return member;
        }
        JsonNode inner = member.elements().next();
        return switch (member.fieldNames().next()) {
            case "$oid", "$date", "$numberDecimal", "$numberDouble" -> unwrap(inner);
            case "$numberInt", "$numberLong" -> LongNode.valueOf(int64(inner));
            case "$binary" -> inner.path("base64");
            default -> member;
        };
    }

    static boolean flag(JsonNode member) {
        require(member.isBoolean());
        return member.booleanValue();
    }

    static int int32(JsonNode member) {
        return Math.toIntExact(int64(member));
    }

    static long int64(JsonNode member) {
        return number(member).longValueExact();
    }

    static double float64(JsonNode member) {
        if (member.isTextual()
                && List.of("NaN", "Infinity", "-Infinity").contains(member.textValue())) {
            return Double.parseDouble(member.textValue());
        }
        BigDecimal exact = number(member);
        double value = exact.doubleValue();
        require(Double.isFinite(value) && (value != 0 || exact.signum() == 0));
        return value == 0 && member.asText().startsWith("-") ? -0.0 : value;
    }

    static Binary decimal(JsonNode member, int precision, int scale) {
        BigDecimal value = number(member).stripTrailingZeros();
        long wholeDigits = value.signum() == 0 ? 0 : (long) value.precision() - value.scale();
        require(value.scale() <= scale && wholeDigits <= precision - scale);
        return Binary.fromConstantByteArray(value.setScale(scale).unscaledValue().toByteArray());
    }

    static int epochDay(JsonNode member) {
        return Math.toIntExact(LocalDate.parse(withoutZone(member)).toEpochDay());
    }

    static long microOfDay(JsonNode member) {
        long nanos = LocalTime.parse(withoutZone(member)).toNanoOfDay();
        require(nanos % 1_000 == 0);
        return nanos / 1_000;
    }

    static long localMicros(JsonNode member) {
        return micros(LocalDateTime.parse(withoutZone(member)).toInstant(ZoneOffset.UTC));
    }

    /** Removes the Z that change data capture appends to dates and times without a zone. */
    private static String withoutZone(JsonNode member) {
        String text = member.asText();
        return text.endsWith("Z") ? text.substring(0, text.length() - 1) : text;
    }

    static long epochMicros(JsonNode member) {
        return micros(
                member.isNumber()
                        ? Instant.ofEpochMilli(int64(member))
                        : OffsetDateTime.parse(member.asText()).toInstant());
    }

    private static long micros(Instant time) {
        require(time.truncatedTo(ChronoUnit.MICROS).equals(time));
        return ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }

    private static BigDecimal number(JsonNode member) {
        if (member.isNumber()) {
            return member.decimalValue();
        }
        require(member.asText().length() <= MAX_NUMBER_LENGTH);
        return new BigDecimal(member.asText());
    }

    private static void require(boolean fits) {
        if (!fits) {
            throw new IllegalArgumentException("the value cannot be converted to the column type");
        }
    }
}
