// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.sink;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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
    private static final Pattern SECONDS = Pattern.compile("(\\d{9,10})(?:\\.(\\d+))?");
    private static final Pattern MILLISECONDS = Pattern.compile("\\d{13}");

    /** The start of the year 2300, where the range of DateTime64 ends. */
    private static final long END_SECONDS = 10_413_792_000L;

    /** 999:59:59, where the range of Time ends. */
    private static final long MAX_TIME_SECONDS = 3_599_999;

    private static final String POINT = "Tuple(Float64, Float64)";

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
    private final ZoneId serverZone;
    private final boolean cutsDigits;
    private final Map<String, Column> columns = new HashMap<>();

    /** Current servers give a member to a column whose name differs only in case. */
    private final Map<String, Column> columnsIgnoringCase =
            new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /**
     * Takes the result of {@code DESCRIBE TABLE} in the format TabSeparated.
     *
     * @param readsSecondsInText false if the server takes digits in text for a calendar date
     * @param serverZone the zone of the columns that name none
     * @param cutsDigits true if the server may cut off the last digits of a time or a decimal
     */
    ClickHouseColumns(
            String description, boolean readsSecondsInText, ZoneId serverZone, boolean cutsDigits) {
        this.serverZone = serverZone;
        this.cutsDigits = cutsDigits;
        this.readsSecondsInText = readsSecondsInText;
        for (String line : description.lines().toList()) {
            String[] fields = line.split("\t", -1);
            if (fields.length > 1) {
                var type = ClickHouseType.parse(fields[1].translateEscapes());
                columns.put(
                        fields[0].translateEscapes().intern(), // As the parser's names are.
                        new Column(type.innermost().name(), check(type)));
            }
        }
        columnsIgnoringCase.putAll(columns);
    }

    private Check check(ClickHouseType type) {
        return switch (type.name()) {
            case "LowCardinality", "SimpleAggregateFunction" -> check(type.wrapped());
            case "Nullable" -> {
                Check inner = check(type.wrapped());
                yield it -> it.hasToken(JsonToken.VALUE_NULL) || inner.accepts(it);
            }
            case "Dynamic", "Object" -> ClickHouseColumns::skip;
            case "JSON" -> json(type);
            case "Variant" -> variant(type);
            case "Point" -> check(ClickHouseType.parse(POINT));
            case "Ring", "LineString" -> array(check(ClickHouseType.parse("Point")));
            case "Polygon", "MultiLineString" -> array(check(ClickHouseType.parse("Ring")));
            case "MultiPolygon" -> array(check(ClickHouseType.parse("Polygon")));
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

    /**
     * A single value must fit one of the types. The server prefers a date to a string, also for a
     * day that does not exist. An array or object is rejected if several types could hold it,
     * because the server may choose one that changes it.
     */
    private Check variant(ClickHouseType type) {
        List<Check> single = new ArrayList<>();
        List<Check> dates = new ArrayList<>();
        List<Check> arrays = new ArrayList<>();
        List<Check> objects = new ArrayList<>();
        for (String argument : type.arguments()) {
            var choice = ClickHouseType.parse(argument);
            switch (choice.name()) {
                case "Date", "Date32", "DateTime", "DateTime64" -> dates.add(check(choice));
                case "Array",
                        "Point",
                        "Ring",
                        "LineString",
                        "Polygon",
                        "MultiLineString",
                        "MultiPolygon" ->
                        arrays.add(check(choice));
                case "Map", "JSON" -> objects.add(check(choice));
                case "Tuple" -> {
                    arrays.add(check(choice));
                    if (!choice.wrapped().label().isEmpty()) {
                        objects.add(arrays.getLast());
                    }
                }
                default -> single.add(check(choice));
            }
        }
        single.addAll(dates);
        return it -> {
            if (it.currentToken().isStructStart()) {
                List<Check> choices = it.isExpectedStartArrayToken() ? arrays : objects;
                return choices.isEmpty()
                        ? skip(it)
                        : choices.size() == 1 && choices.getFirst().accepts(it);
            }
            boolean isDate = !dates.isEmpty() && ClickHouseTimes.resemblesDate(it.getText());
            for (Check choice : isDate ? dates : single) {
                if (choice.accepts(it)) {
                    return true;
                }
            }
            return it.hasToken(JsonToken.VALUE_NULL);
        };
    }

    /** Checks the paths that declare a type, such as {@code JSON(`a.b` UInt8)}. */
    private Check json(ClickHouseType type) {
        Map<String, Check> typedPaths = new HashMap<>();
        for (String argument : type.arguments()) {
            var path = ClickHouseType.parse(argument);
            if (!path.label().isEmpty() && !argument.startsWith("SKIP ")) {
                typedPaths.put(path.label(), check(path));
            }
        }
        return it -> acceptsPaths(it, "", typedPaths);
    }

    private static boolean acceptsPaths(
            JsonParser value, String prefix, Map<String, Check> typedPaths) throws IOException {
        if (!value.isExpectedStartObjectToken()
                || typedPaths.keySet().stream().noneMatch(it -> it.startsWith(prefix))) {
            return skip(value);
        }
        boolean valid = true;
        while (valid && value.nextValue() != JsonToken.END_OBJECT) {
            String path = prefix + value.currentName();
            Check typed = typedPaths.get(path);
            valid =
                    typed == null
                            ? acceptsPaths(value, path + ".", typedPaths)
                            : typed.accepts(value);
        }
        return valid;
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
    private boolean isDecimal(String text, int precision, int scale) {
        if (text.length() > MAX_DECIMAL_LENGTH || !NUMBER.matcher(text).matches()) {
            return false;
        }
        try {
            BigDecimal value = new BigDecimal(text).stripTrailingZeros();
            return value.signum() == 0
                    || ((cutsDigits || value.scale() <= scale)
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
            case "Enum8" -> (token, it) -> !token.isNumeric() || fits(it, true, Byte.SIZE);
            case "Enum16" -> (token, it) -> !token.isNumeric() || fits(it, true, Short.SIZE);
            case "Date" -> (_, it) -> ClickHouseTimes.isDate(it, 1970, 2105);
            case "Date32" -> (_, it) -> ClickHouseTimes.isDate(it, 1900, 2299);
            case "DateTime" -> {
                ClickHouseTimes times = times(type, 0);
                yield (token, it) ->
                        fits(it, false, Integer.SIZE)
                                ? (token.isNumeric() || readsSecondsInText) && isPlausible(it, 0)
                                : times.isDateTime(it, 1970, 2105);
            }
            case "DateTime64" -> {
                int precision = precision(type);
                ClickHouseTimes times = times(type, precision);
                yield (token, it) -> isDateTime64(token, it, precision, times);
            }
            case "Time", "Time64" -> {
                int precision = type.name().equals("Time") ? 0 : precision(type);
                ClickHouseTimes times = times(type, precision);
                long end = (MAX_TIME_SECONDS + 1) * Math.powExact(10L, precision);
                yield (token, it) ->
                        token.isNumeric()
                                ? fits(it, true, Long.SIZE - 1)
                                        && Math.abs(Long.parseLong(it)) < end
                                : times.isTime(it);
            }
            default -> null;
        };
    }

    private static int precision(ClickHouseType type) {
        return type.arguments().isEmpty() ? 3 : Integer.parseInt(type.arguments().getFirst());
    }

    /** A column's own zone is its last argument, in quotes. */
    private ClickHouseTimes times(ClickHouseType type, int precision) {
        String last = type.arguments().isEmpty() ? "" : type.arguments().getLast();
        return new ClickHouseTimes(
                last.startsWith("'")
                        ? ClickHouseTimes.zone(last.replace("'", ""), serverZone)
                        : serverZone,
                cutsDigits ? Integer.MAX_VALUE : precision);
    }

    /** The server reads an integer in the column's unit, and other numbers as seconds. */
    private static boolean isDateTime64(
            JsonToken token, String text, int precision, ClickHouseTimes times) {
        if (token == JsonToken.VALUE_NUMBER_INT
                || (precision == 3 && MILLISECONDS.matcher(text).matches())) {
            return fits(text, true, Long.SIZE) && isPlausible(text, precision);
        }
        Matcher seconds = SECONDS.matcher(text);
        return seconds.matches()
                ? isPlausible(seconds.group(1), 0) && times.holds(seconds.group(2))
                : times.isDateTime(text, 1900, 2299);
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

    /**
     * Reads a JSON object from its start to its end, and returns why it must not be inserted, or
     * null.
     */
    @Nullable String violation(JsonParser parser) throws IOException {
        for (String name; (name = parser.nextFieldName()) != null; ) {
            Column column = columns.get(name);
            if (column == null) {
                column = columnsIgnoringCase.get(name);
            }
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
        return switch (column.type()) {
            case "Decimal" ->
                    ": write a number with no more digits than the column stores, or set"
                            + " round.values";
            case "Variant" ->
                    ": write a value that fits one of its types. An array or object must not match"
                            + " several";
            case "Date", "Date32" -> ": write a date such as 2026-12-31, without a time of day";
            case "Time", "Time64" ->
                    ": write a time such as 23:59:59, with no more digits than the column stores";
            case "DateTime", "DateTime64" ->
                    ": write ISO 8601 text, or a number in the column's unit that gives a time from"
                        + " 1973 on. More digits of a second than the column stores need"
                        + " round.values, and a time at a change of the clocks needs its offset";
            default -> "";
        };
    }
}
