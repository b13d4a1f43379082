// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalField;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Objects;

/**
 * The functions on times. A pattern is a literal with the codes of strftime. A zone may be any
 * expression, and is UTC if it is left out.
 */
final class TimeFunctions {
    private static final DateTimeFormatter ISO_WITH_OPTIONAL_OFFSET =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .append(DateTimeFormatter.ISO_LOCAL_DATE)
                    .optionalStart()
                    .appendPattern("['T'][ ]")
                    .append(DateTimeFormatter.ISO_LOCAL_TIME)
                    .appendPattern("[ ][XXX][XX][X]")
                    .toFormatter(Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT);

    private TimeFunctions() {}

    static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "expected a time zone such as Europe/Berlin or +05:30", e);
        }
    }

    /** Compiles {@code date_part(part, time [, zone])}. */
    static StrictFunction part(Term call) {
        Functions.requireArguments(call, 2, 3);
        String name =
                call.arguments().getFirst().constant("the part", it -> it.toLowerCase(Locale.ROOT));
        TemporalField field =
                switch (name) {
                    case "year" -> ChronoField.YEAR;
                    case "quarter" -> IsoFields.QUARTER_OF_YEAR;
                    case "month" -> ChronoField.MONTH_OF_YEAR;
                    case "week" -> IsoFields.WEEK_OF_WEEK_BASED_YEAR;
                    case "day" -> ChronoField.DAY_OF_MONTH;
                    case "dow", "isodow" -> ChronoField.DAY_OF_WEEK;
                    case "doy" -> ChronoField.DAY_OF_YEAR;
                    case "hour" -> ChronoField.HOUR_OF_DAY;
                    case "minute" -> ChronoField.MINUTE_OF_HOUR;
                    case "second" -> ChronoField.SECOND_OF_MINUTE;
                    default ->
                            throw call.invalid(
                                    "the part must be year, quarter, month, week, day, dow, isodow,"
                                            + " doy, hour, minute or second");
                };
        checkZone(call, 2);
        return new StrictFunction(
                2,
                3,
                it -> {
                    long value = instant(it.get(1)).atZone(zoneArgument(it, 2)).getLong(field);
                    return name.equals("dow") ? value % 7 : value;
                });
    }

    /** Compiles {@code format_time(time [, pattern] [, zone])}. */
    static StrictFunction format(Term call) {
        if (call.arguments().size() == 1) {
            return StrictFunction.exactly(1, it -> instant(it.get(0)).toString());
        }
        int zoneIndex = zoneIndex(call);
        DateTimeFormatter format =
                zoneIndex == 1 ? DateTimeFormatter.ISO_OFFSET_DATE_TIME : pattern(call, false);
        return new StrictFunction(
                2,
                3,
                it -> {
                    try {
                        return format.format(
                                instant(it.get(0)).atZone(zoneArgument(it, zoneIndex)));
                    } catch (DateTimeException e) {
                        throw new IllegalArgumentException("the year is not from 0 to 9999", e);
                    }
                });
    }

    /** Compiles {@code parse_time(text [, pattern] [, zone])}. */
    static StrictFunction parse(Term call) {
        if (call.arguments().size() == 1) {
            return StrictFunction.exactly(1, it -> Casts.epochMillis(it.get(0)));
        }
        int zoneIndex = zoneIndex(call);
        DateTimeFormatter format = zoneIndex == 1 ? ISO_WITH_OPTIONAL_OFFSET : pattern(call, true);
        return new StrictFunction(
                2,
                3,
                it -> {
                    try {
                        return epochMillis(format.parse(it.text(0)), zoneArgument(it, zoneIndex));
                    } catch (DateTimeException | ArithmeticException e) {
                        throw new IllegalArgumentException(
                                "the string is not a complete and valid date in the expected form",
                                e);
                    }
                });
    }

    /**
     * An offset in the text overrides the zone. A local time that occurs twice is the earlier one.
     */
    private static long epochMillis(TemporalAccessor parsed, ZoneId zone) {
        if (parsed.isSupported(ChronoField.HOUR_OF_AMPM)
                && !parsed.isSupported(ChronoField.HOUR_OF_DAY)) {
            throw new IllegalArgumentException("a pattern with %I also needs %p");
        }
        return LocalDate.from(parsed)
                .atTime(
                        fieldOrZero(parsed, ChronoField.HOUR_OF_DAY),
                        fieldOrZero(parsed, ChronoField.MINUTE_OF_HOUR),
                        fieldOrZero(parsed, ChronoField.SECOND_OF_MINUTE),
                        fieldOrZero(parsed, ChronoField.NANO_OF_SECOND))
                .atZone(Objects.requireNonNullElse(parsed.query(TemporalQueries.zone()), zone))
                .toInstant()
                .toEpochMilli();
    }

    private static int fieldOrZero(TemporalAccessor parsed, ChronoField field) {
        return parsed.isSupported(field) ? parsed.get(field) : 0;
    }

    private static Instant instant(Object time) {
        return Instant.ofEpochMilli(Casts.epochMillis(time));
    }

    private static ZoneId zoneArgument(StrictFunction.Arguments arguments, int index) {
        return index < arguments.size() ? zone(arguments.text(index)) : ZoneOffset.UTC;
    }

    /** Returns the position of the zone, which depends on whether the call has a pattern. */
    private static int zoneIndex(Term call) {
        Functions.requireArguments(call, 1, 3);
        boolean hasPattern =
                call.arguments().size() == 3
                        || (call.arguments().get(1).value() instanceof String text
                                && !isZone(text));
        checkZone(call, 2);
        return hasPattern ? 2 : 1;
    }

    private static boolean isZone(String text) {
        try {
            var _ = zone(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static void checkZone(Term call, int index) {
        if (index < call.arguments().size() && call.arguments().get(index).value() != null) {
            var _ = call.arguments().get(index).constant("the zone", TimeFunctions::zone);
        }
    }

    private static DateTimeFormatter pattern(Term call, boolean parsing) {
        return call.arguments().get(1).constant("the pattern", it -> formatter(it, parsing));
    }

    private static DateTimeFormatter formatter(String pattern, boolean parsing) {
        if (!pattern.contains("%")) {
            throw new IllegalArgumentException(
                    "expected a pattern such as %Y-%m-%d %H:%M:%S, or as the last argument a time"
                            + " zone such as Europe/Berlin");
        }
        var format = new DateTimeFormatterBuilder().parseCaseInsensitive();
        int index = 0;
        while (index < pattern.length()) {
            int length =
                    pattern.startsWith("%-", index) ? 3 : pattern.startsWith("%", index) ? 2 : 1;
            String code = pattern.substring(index, Math.min(index + length, pattern.length()));
            index += length;
            if (length == 1) {
                format.appendLiteral(code);
            } else {
                append(format, code, parsing);
            }
        }
        return format.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT);
    }

    private static void append(DateTimeFormatterBuilder format, String code, boolean parsing) {
        switch (code) {
            case "%Y" -> format.appendValue(ChronoField.YEAR, 4);
            case "%y" -> format.appendValueReduced(ChronoField.YEAR, 2, 2, 1969);
            case "%g" ->
                    format.appendFraction(ChronoField.NANO_OF_SECOND, parsing ? 1 : 3, 3, false);
            case "%f" ->
                    format.appendFraction(ChronoField.NANO_OF_SECOND, parsing ? 1 : 6, 6, false);
            case "%z" ->
                    format.parseLenient()
                            .appendOffset(parsing ? "+HH" : "+HHMM", parsing ? "Z" : "+0000")
                            .parseStrict();
            default -> format.appendPattern(javaPattern(code));
        }
    }

    private static String javaPattern(String code) {
        return switch (code) {
            case "%m" -> "MM";
            case "%-m" -> "M";
            case "%b" -> "MMM";
            case "%B" -> "MMMM";
            case "%d" -> "dd";
            case "%-d" -> "d";
            case "%j" -> "DDD";
            case "%a" -> "EEE";
            case "%A" -> "EEEE";
            case "%H" -> "HH";
            case "%-H" -> "H";
            case "%I" -> "hh";
            case "%-I" -> "h";
            case "%p" -> "a";
            case "%M" -> "mm";
            case "%S" -> "ss";
            case "%%" -> "%";
            default -> throw new IllegalArgumentException("the code " + code + " is not supported");
        };
    }
}
