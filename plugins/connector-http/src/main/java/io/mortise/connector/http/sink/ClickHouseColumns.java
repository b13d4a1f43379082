// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.sink;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the nulls, numbers, times and UUIDs that ClickHouse would change without an error. */
final class ClickHouseColumns {
    private static final Pattern NUMBER =
            Pattern.compile(
                    "(?i)[-+]?(?:((?:\\d++\\.?\\d*+|\\.\\d++)(?:e[-+]?\\d++)?)|inf|infinity|nan)|true|false");
    private static final Pattern INTEGER_TYPE = Pattern.compile("(U?)Int(\\d+)");

    /** More than the digits of a 256-bit integer. */
    private static final int MAX_INTEGER_LENGTH = 80;

    /** Limits the time to parse a decimal. A column has at most 76 digits. */
    private static final int MAX_DECIMAL_LENGTH = 1_000;

    private static final Pattern UUID =
            Pattern.compile("\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}");
    private static final Pattern SECONDS = Pattern.compile("(\\d{9,10})(?:\\.\\d+)?");
    private static final Pattern MILLISECONDS = Pattern.compile("\\d{13}");

    /** The start of the year 2300, where the range of DateTime64 ends. */
    private static final long END_SECONDS = 10_413_792_000L;

    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4})-(\\d\\d)-(\\d\\d)(?:[T"
                        + " ](\\d\\d):(\\d\\d):(\\d\\d)(?:\\.\\d+)?(?:Z|[-+]\\d\\d:?\\d\\d)?)?");

    /** Tests the current value, and reads it to its end if it is valid. */
    private interface Check {
        boolean accepts(JsonParser value) throws IOException;
    }

    /** A check that needs the text of every value. */
    private interface TextCheck extends Check {
        boolean accepts(JsonToken token, String text);

        @Override
        default boolean accepts(JsonParser value) throws IOException {
            return accepts(value.currentToken(), value.getText());
        }
    }

    /** A column, with the name of its innermost type. */
    private record Column(String type, Check check) {}

    private final boolean readsSecondsInText;
    private final Map<String, Column> columns = new HashMap<>();

    /**
     * Takes the result of {@code DESCRIBE TABLE} in the format TabSeparated.
     *
     * @param readsSecondsInText false if the server takes digits in text for a calendar date
     */
    ClickHouseColumns(String description, boolean readsSecondsInText) {
        this.readsSecondsInText = readsSecondsInText;
        for (String line : description.lines().toList()) {
            String[] fields = line.split("\t", -1);
            if (fields.length > 1) {
                var type = ClickHouseType.parse(fields[1].translateEscapes());
                columns.put(
                        fields[0].translateEscapes(),
                        new Column(type.innermost().name(), check(type)));
            }
        }
    }

    private Check check(ClickHouseType type) {
        return switch (type.name()) {
            case "LowCardinality", "SimpleAggregateFunction" -> check(type.wrapped());
            case "Nullable" -> {
                Check inner = check(type.wrapped());
                yield it -> it.hasToken(JsonToken.VALUE_NULL) || inner.accepts(it);
            }
            case "Variant", "Dynamic", "JSON", "Object" -> ClickHouseColumns::skip;
            case "Array" -> array(check(type.wrapped()));
            case "Nested" -> array(tuple(type));
            case "Tuple" -> tuple(type);
            case "Map" ->
                    map(
                            check(ClickHouseType.parse(type.arguments().getFirst())),
                            check(type.wrapped()));
            default -> {
                Check scalar = scalar(type);
                yield it -> !it.hasToken(JsonToken.VALUE_NULL) && scalar.accepts(it);
            }
        };
    }

    /** Accepts a value for which the server's own check is sufficient. */
    private static boolean skip(JsonParser value) throws IOException {
        value.skipChildren();
        return true;
    }

    private static Check array(Check element) {
        return it -> {
            boolean valid = it.isExpectedStartArrayToken();
            while (valid && it.nextToken() != JsonToken.END_ARRAY) {
                valid = element.accepts(it);
            }
            return valid;
        };
    }

    private static Check map(Check key, Check value) {
        return it -> {
            boolean valid = it.isExpectedStartObjectToken();
            while (valid && it.nextFieldName() != null) {
                valid = key.accepts(it) && it.nextToken() != null && value.accepts(it);
            }
            return valid;
        };
    }

    /** The server judges missing and surplus elements. */
    private Check tuple(ClickHouseType type) {
        List<Check> byPlace = new ArrayList<>();
        Map<String, Check> byLabel = new HashMap<>();
        for (String argument : type.arguments()) {
            var element = ClickHouseType.parse(argument);
            byPlace.add(check(element));
            byLabel.put(element.label(), byPlace.getLast());
        }
        return it -> {
            boolean valid = it.currentToken().isStructStart();
            boolean labelled = it.isExpectedStartObjectToken();
            for (int i = 0; valid && !it.nextValue().isStructEnd(); i++) {
                Check element =
                        labelled
                                ? byLabel.get(it.currentName())
                                : i < byPlace.size() ? byPlace.get(i) : null;
                valid = element == null ? skip(it) : element.accepts(it);
            }
            return valid;
        };
    }

    private Check scalar(ClickHouseType type) {
        Matcher integer = INTEGER_TYPE.matcher(type.name());
        if (integer.matches()) {
            int bits = Integer.parseInt(integer.group(2));
            boolean signed = integer.group(1).isEmpty();
            return value -> isInteger(value, signed, bits);
        }
        return switch (type.name()) {
            case "Float32", "BFloat16" -> it -> isNumber(it, /* single= */ true);
            case "Float64" -> it -> isNumber(it, /* single= */ false);
            case "Decimal" -> {
                int precision = Integer.parseInt(type.arguments().getFirst());
                int scale = Integer.parseInt(type.arguments().getLast());
                yield it -> isDecimal(it.getText(), precision, scale);
            }
            default -> Objects.<Check>requireNonNullElse(textCheck(type), ClickHouseColumns::skip);
        };
    }

    /** The server would store a number beyond its range as infinity. */
    private static boolean isNumber(JsonParser value, boolean single) throws IOException {
        if (value.currentToken().isNumeric()) {
            return isWithin(value.getDoubleValue(), single);
        }
        Matcher text = NUMBER.matcher(value.getText());
        return text.matches()
                && (text.group(1) == null || isWithin(Double.parseDouble(text.group(1)), single));
    }

    /** The server would cut off the digits for which the column has no room. */
    private static boolean isDecimal(String text, int precision, int scale) {
        if (text.length() > MAX_DECIMAL_LENGTH || !NUMBER.matcher(text).matches()) {
            return false;
        }
        try {
            BigDecimal value = new BigDecimal(text).stripTrailingZeros();
            return value.signum() == 0
                    || (value.scale() <= scale
                            && (long) value.precision() - value.scale() <= precision - scale);
        } catch (NumberFormatException | ArithmeticException _) {
            return false;
        }
    }

    private static boolean isWithin(double number, boolean single) {
        return single ? Float.isFinite((float) number) : Double.isFinite(number);
    }

    private static boolean isInteger(JsonParser value, boolean signed, int bits)
            throws IOException {
        if (value.hasToken(JsonToken.VALUE_NUMBER_INT)
                && value.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            long number = value.getLongValue();
            int length = Long.SIZE - Long.numberOfLeadingZeros(number < 0 ? ~number : number);
            return signed ? length < bits : number >= 0 && length <= bits;
        }
        String text = value.getText();
        return text.equals("true") || text.equals("false") || fits(text, signed, bits);
    }

    private @Nullable TextCheck textCheck(ClickHouseType type) {
        return switch (type.name()) {
            case "Bool" -> (_, it) -> !it.isEmpty();
            case "UUID" -> (_, it) -> UUID.matcher(it).matches();
            case "Date" -> (_, it) -> isTime(it, 1970, 2105);
            case "Date32" -> (_, it) -> isTime(it, 1900, 2299);
            case "DateTime" ->
                    (token, it) ->
                            fits(it, false, Integer.SIZE)
                                    ? (token.isNumeric() || readsSecondsInText)
                                            && isPlausible(it, 0)
                                    : isTime(it, 1970, 2105);
            case "DateTime64" -> {
                int precision =
                        type.arguments().isEmpty()
                                ? 3
                                : Integer.parseInt(type.arguments().getFirst());
                yield (token, it) -> isDateTime64(token, it, precision);
            }
            default -> null;
        };
    }

    /** The server reads an integer in the column's unit, and other numbers as seconds. */
    private static boolean isDateTime64(JsonToken token, String text, int precision) {
        if (token == JsonToken.VALUE_NUMBER_INT
                || (precision == 3 && MILLISECONDS.matcher(text).matches())) {
            return fits(text, true, Long.SIZE) && isPlausible(text, precision);
        }
        Matcher seconds = SECONDS.matcher(text);
        return seconds.matches() ? isPlausible(seconds.group(1), 0) : isTime(text, 1900, 2299);
    }

    /** Tests a 64-bit integer whose last {@code precision} digits are fractions of a second. */
    private static boolean isPlausible(String ticks, int precision) {
        long seconds = Long.parseLong(ticks) / Math.powExact(10L, precision);
        return seconds >= EpochNumbers.MIN_SECONDS && seconds < END_SECONDS;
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

    /**
     * Reads a JSON object from its start to its end, and returns why it must not be inserted, or
     * null.
     */
    @Nullable String violation(JsonParser parser) throws IOException {
        for (String name; (name = parser.nextFieldName()) != null; ) {
            Column column = columns.get(name);
            parser.nextToken();
            if (column == null) {
                parser.skipChildren();
                continue;
            }
            boolean isNull = parser.hasToken(JsonToken.VALUE_NULL);
            if (!column.check().accepts(parser)) {
                skipRow(parser);
                return isNull
                        ? "the value of '%s' is null, but its column is not Nullable"
                                .formatted(name)
                        : "the value of '%s' is not a valid %s%s"
                                .formatted(name, column.type(), hint(column));
            }
        }
        return null;
    }

    /** Reads the rest of a row, because malformed JSON is the more important fault. */
    private static void skipRow(JsonParser parser) throws IOException {
        while (!parser.getParsingContext().inRoot()) {
            parser.nextToken();
        }
    }

    private static String hint(Column column) {
        if (column.type().equals("Decimal")) {
            return ": write a number with no more digits than the column stores";
        }
        return column.type().startsWith("DateTime")
                ? ": write ISO 8601 text, or a number in the column's unit that gives a time from"
                        + " 1973 on"
                : "";
    }
}
