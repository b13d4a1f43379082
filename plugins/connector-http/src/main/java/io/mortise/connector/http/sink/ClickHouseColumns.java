// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.sink;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the integers, dates and UUIDs that ClickHouse would change without an error. */
final class ClickHouseColumns {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern TYPE =
            Pattern.compile("(?:Array\\(|LowCardinality\\(|Nullable\\()*(\\w+).*");
    private static final Pattern INTEGER_TYPE = Pattern.compile("(U?)Int(\\d+)");

    /** More than the digits of a 256-bit integer. */
    private static final int MAX_INTEGER_LENGTH = 80;

    private static final Pattern UUID =
            Pattern.compile("\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}");
    private static final Pattern EPOCH = Pattern.compile("\\d{9,19}(\\.\\d+)?");
    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4})-(\\d\\d)-(\\d\\d)(?:[T"
                        + " ](\\d\\d):(\\d\\d):(\\d\\d)(?:\\.\\d+)?(?:Z|[-+]\\d\\d:?\\d\\d)?)?");

    private record Column(String type, Predicate<String> accepts) {}

    private final Map<String, Column> columns = new HashMap<>();

    /** Takes the result of {@code DESCRIBE TABLE} in the format TabSeparated. */
    ClickHouseColumns(String description) {
        for (String line : description.lines().toList()) {
            String[] fields = line.split("\t", -1);
            Matcher type = TYPE.matcher(fields.length > 1 ? fields[1] : "");
            Predicate<String> accepts = type.matches() ? check(type.group(1)) : null;
            if (accepts != null) {
                columns.put(fields[0].translateEscapes(), new Column(type.group(1), accepts));
            }
        }
    }

    private static @Nullable Predicate<String> check(String type) {
        Matcher integer = INTEGER_TYPE.matcher(type);
        if (integer.matches()) {
            int bits = Integer.parseInt(integer.group(2));
            boolean signed = integer.group(1).isEmpty();
            return it -> it.equals("true") || it.equals("false") || fits(it, signed, bits);
        }
        return switch (type) {
            case "UUID" -> UUID.asMatchPredicate();
            case "Date" -> it -> isTime(it, 1970, 2105);
            case "Date32" -> it -> isTime(it, 1900, 2299);
            case "DateTime" -> it -> fits(it, false, Integer.SIZE) || isTime(it, 1970, 2105);
            case "DateTime64" -> it -> EPOCH.matcher(it).matches() || isTime(it, 1900, 2299);
            default -> null;
        };
    }

    private static boolean fits(String text, boolean signed, int bits) {
        if (!isInteger(text)) {
            return false;
        }
        var value =
                text.length() < 19
                        ? BigInteger.valueOf(Long.parseLong(text))
                        : new BigInteger(text);
        return signed ? value.bitLength() < bits : value.signum() >= 0 && value.bitLength() <= bits;
    }

    private static boolean isInteger(String text) {
        int first = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        for (int i = first; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return text.length() > first && text.length() <= MAX_INTEGER_LENGTH;
    }

    private static boolean isTime(String text, int firstYear, int lastYear) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return false;
        }
        try {
            if (time.group(4) != null) {
                var _ = LocalTime.of(number(time, 4), number(time, 5), number(time, 6));
            }
            int year = LocalDate.of(number(time, 1), number(time, 2), number(time, 3)).getYear();
            return year >= firstYear && year <= lastYear;
        } catch (DateTimeException _) {
            return false;
        }
    }

    private static int number(Matcher match, int group) {
        return Integer.parseInt(match.group(group));
    }

    /** Returns why a JSON object must not be inserted, or null. */
    @Nullable String violation(byte[] row) throws IOException {
        if (columns.isEmpty()) {
            return null;
        }
        try (JsonParser parser = JSON.createParser(row)) {
            parser.nextToken();
            for (String name; (name = parser.nextFieldName()) != null; ) {
                Column column = columns.get(name);
                parser.nextToken();
                if (column == null) {
                    parser.skipChildren();
                } else if (!accepts(column, parser)) {
                    return "the value of '%s' is not a valid %s".formatted(name, column.type());
                }
            }
        }
        return null;
    }

    private static boolean accepts(Column column, JsonParser parser) throws IOException {
        if (!parser.isExpectedStartArrayToken()) {
            return parser.hasToken(JsonToken.VALUE_NULL) || column.accepts().test(parser.getText());
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (!accepts(column, parser)) {
                return false;
            }
        }
        return true;
    }
}
