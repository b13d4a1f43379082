// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.database.Column;

import java.math.BigDecimal;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the elements of an array that PostgreSQL would round. */
final class ArrayElements {
    private static final Pattern SCALED = Pattern.compile("numeric\\(\\d+,(-?\\d+)\\)");
    private static final Pattern TEMPORAL =
            Pattern.compile("(?:timestamp|time|interval)\\b[^(]*(?:\\((\\d)\\))?");
    private static final Pattern FRACTION = Pattern.compile("\\.(\\d*[1-9])");
    private static final int MICROSECONDS = 6;

    /** Parsing takes quadratic time. No numeric type with a scale has this many digits. */
    private static final int MAX_NUMBER_LENGTH = 2_000;

    private ArrayElements() {}

    /** Returns true if the column cannot keep all digits of some element. */
    static boolean loseDigits(Column column, JsonNode array) {
        Matcher scaled = SCALED.matcher(column.type());
        if (scaled.lookingAt()) {
            int scale = Integer.parseInt(scaled.group(1));
            return anyNumber(
                    array,
                    it ->
                            it.signum() != 0
                                    && it.scale() > scale
                                    && it.stripTrailingZeros().scale() > scale);
        }
        Matcher temporal = TEMPORAL.matcher(column.type());
        if (temporal.lookingAt()) {
            int digits =
                    temporal.group(1) == null ? MICROSECONDS : Integer.parseInt(temporal.group(1));
            return any(
                    array,
                    text ->
                            FRACTION.matcher(text)
                                    .results()
                                    .anyMatch(it -> it.group(1).length() > digits));
        }
        return switch (column.type()) {
            case "real[]" -> anyNumber(array, it -> !FloatingPoint.fitsFloat(it));
            case "double precision[]" -> anyNumber(array, it -> !FloatingPoint.fitsDouble(it));
            case "money[]" -> any(array, it -> TextValues.losesDigits(column, it));
            default -> false;
        };
    }

    private static boolean anyNumber(JsonNode array, Predicate<BigDecimal> rounded) {
        return any(
                array,
                text -> {
                    try {
                        return text.length() > MAX_NUMBER_LENGTH
                                || rounded.test(new BigDecimal(text.strip()));
                    } catch (NumberFormatException notANumber) {
                        return false; // PostgreSQL accepts NaN and Infinity, and rejects other
                        // text.
                    }
                });
    }

    private static boolean any(JsonNode value, Predicate<String> rounded) {
        return value.isArray()
                ? value.valueStream().anyMatch(it -> any(it, rounded))
                : !value.isNull() && rounded.test(value.asText());
    }
}
