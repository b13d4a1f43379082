// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts values between types. */
final class Casts {
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,400}(\\.\\d{0,400})?|\\.\\d{1,400})([eE][+-]?\\d{1,3})?");

    /** ISO 8601, also with a space instead of the T, and with an offset such as +0200. */
    private static final Pattern LENIENT_TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[Tt ]([\\d:.]{5,18}) ?([Zz]|[+-][\\d:]{2,8})");

    private Casts() {}

    static Object cast(String type, Object value) {
        Object converted = tryCast(type, value);
        if (converted == null) {
            throw new IllegalArgumentException(
                    "cannot cast this " + Values.type(value) + " to " + type);
        }
        return converted;
    }

    /** Returns null if the type cannot represent the value. */
    static @Nullable Object tryCast(String type, Object value) {
        return switch (type) {
            case "VARCHAR" -> text(value);
            case "BOOLEAN" -> bool(value);
            case "BIGINT" -> integer(value);
            case "DOUBLE" -> real(value);
            default -> throw new IllegalStateException("unknown type " + type);
        };
    }

    static String text(Object value) {
        return switch (value) {
            case String text -> text;
            case Double real -> decimalText(real);
            default -> JsonWriter.text(value);
        };
    }

    /** Converts epoch milliseconds, or ISO 8601 with an offset, to epoch milliseconds. */
    static long epochMillis(@Nullable Object value) {
        if (value instanceof Long millis) {
            return millis;
        }
        if (value instanceof Number number) {
            return Values.integer(Math.floor(number.doubleValue()));
        }
        if (!(value instanceof String text)) {
            throw Values.expected("a time", value);
        }
        try {
            return parseTime(text).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "expected a time with its offset from UTC, such as 2026-01-31T12:00:00Z", e);
        }
    }

    private static OffsetDateTime parseTime(String text) {
        Matcher parts = LENIENT_TIME.matcher(text);
        return parts.matches()
                ? OffsetDateTime.of(
                        LocalDate.parse(parts.group(1)),
                        LocalTime.parse(parts.group(2)),
                        ZoneOffset.of(parts.group(3).toUpperCase(Locale.ROOT)))
                : OffsetDateTime.parse(text);
    }

    /** Uses an exponent only for very small and very large numbers, as DuckDB does. */
    private static String decimalText(double value) {
        String text = Double.toString(value);
        int mark = text.indexOf('E');
        if (mark < 0) {
            return text;
        }
        int exponent = Integer.parseInt(text.substring(mark + 1));
        BigDecimal digits = new BigDecimal(text).stripTrailingZeros();
        if (exponent >= -4 && exponent < 16) {
            return digits.toPlainString() + (digits.scale() > 0 ? "" : ".0");
        }
        return String.format(
                Locale.ROOT,
                "%se%+03d",
                digits.scaleByPowerOfTen(-exponent).toPlainString(),
                exponent);
    }

    private static @Nullable Object bool(Object value) {
        return switch (value) {
            case Boolean bool -> bool;
            case Number number -> number.doubleValue() != 0;
            case String text ->
                    switch (text.toLowerCase(Locale.ROOT)) {
                        case "true", "t", "yes", "y", "1" -> true;
                        case "false", "f", "no", "n", "0" -> false;
                        default -> null;
                    };
            default -> null;
        };
    }

    private static @Nullable Object integer(Object value) {
        Object rounded =
                switch (value) {
                    case Boolean bool -> bool ? 1L : 0L;
                    case Number number
                            when !Numbers.isInteger(number)
                                    && Double.isFinite(number.doubleValue()) ->
                            Values.normalized(Math.rint(number.doubleValue()));
                    case String text when NUMBER.matcher(text.trim()).matches() ->
                            Numbers.narrow(
                                    new BigDecimal(text.trim())
                                            .setScale(0, RoundingMode.HALF_UP)
                                            .toBigInteger());
                    default -> value;
                };
        return rounded instanceof Long ? rounded : null;
    }

    private static @Nullable Object real(Object value) {
        double real =
                switch (value) {
                    case Boolean bool -> bool ? 1 : 0;
                    case Number number -> number.doubleValue();
                    case String text when NUMBER.matcher(text.trim()).matches() ->
                            Double.parseDouble(text);
                    default -> Double.NaN;
                };
        return Double.isFinite(real) ? real : null;
    }
}
