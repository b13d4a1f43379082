// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.mapping.RecordMappingException;

import java.math.BigDecimal;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the elements of an array that PostgreSQL would round or cut. */
final class ArrayElements {
    private static final Pattern SCALED = Pattern.compile("numeric\\(\\d+,(-?\\d+)\\)");
    private static final Pattern TEMPORAL =
            Pattern.compile("(?:timestamp|time|interval)\\b[^(]*(?:\\((\\d)\\))?");
    private static final Pattern FRACTION = Pattern.compile("\\.(\\d*[1-9])");
    private static final Pattern LIMITED_TEXT =
            Pattern.compile("character( varying)?\\((\\d+)\\)\\[]");
    private static final int MICROSECONDS = 6;

    /** Parsing takes quadratic time. No numeric type with a scale has this many digits. */
    private static final int MAX_NUMBER_LENGTH = 2_000;

    private ArrayElements() {}

    /** Rejects an array if the column would change one of its elements. */
    static void requireExact(Column column, JsonNode array) throws RecordMappingException {
        String type = column.type();
        if (loseDigits(column, array)) {
            throw rejection(column, "which cannot keep all digits of an element" + Values.remedy());
        }
        if (type.startsWith("character") && loseSpaces(type, array)) {
            throw rejection(
                    column,
                    "which does not keep an element's trailing spaces; round.values=true allows"
                            + " it");
        }
        if (type.startsWith("interval") && any(array, it -> IntervalFields.loses(type, it))) {
            throw rejection(column, "and an element " + TextValues.SMALLER_FIELDS);
        }
        if ((type.equals("name[]") || type.equals("\"char\"[]"))
                && any(array, it -> TextValues.exceedsBytes(type, it))) {
            throw rejection(column, "and an element has too many bytes; round.values=true cuts it");
        }
        if (type.equals("jsonb[]")) {
            requireUniqueNames(column, array);
        }
    }

    private static RecordMappingException rejection(Column column, String fault) {
        return new RecordMappingException(
                "column '" + column.name() + "' is of type " + column.type() + ", " + fault);
    }

    /** PostgreSQL parses a string element of a jsonb array as JSON. */
    private static void requireUniqueNames(Column column, JsonNode value)
            throws RecordMappingException {
        if (value.isTextual()) {
            RepeatedNames.requireNone(
                    value.textValue(), "an element for column '" + column.name() + "'");
        } else if (value.isArray()) {
            for (JsonNode element : value) {
                requireUniqueNames(column, element);
            }
        }
    }

    /** Spaces beyond the length are cut, and a fixed length makes others look like padding. */
    private static boolean loseSpaces(String type, JsonNode array) {
        Matcher limited = LIMITED_TEXT.matcher(type);
        if (!limited.matches()) {
            return false;
        }
        boolean padded = limited.group(1) == null;
        int limit = Integer.parseInt(limited.group(2));
        return any(
                array,
                text -> {
                    int length = text.codePointCount(0, text.length());
                    return text.endsWith(" ") && (padded ? length != limit : length > limit);
                });
    }

    /** Returns true if the column cannot keep all digits of some element. */
    private static boolean loseDigits(Column column, JsonNode array) {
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
        return column.type().equals("money[]")
                && any(array, it -> TextValues.losesDigits(column, it));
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
