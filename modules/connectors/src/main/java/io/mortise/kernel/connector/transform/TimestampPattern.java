// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.transform;

import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses and formats timestamps with a pattern of {@link SimpleDateFormat}, as Kafka's transform
 * does, but without the cases in which that class changes a value:
 *
 * <ul>
 *   <li>A date that does not exist, or text that the pattern does not cover, is refused. A time, a
 *       fraction and an offset after the pattern's end are applied.
 *   <li>{@code S} is the fraction of a second with up to nine digits, not a number of milliseconds.
 *       So is the second field of {@code ss.sss}.
 *   <li>{@code Y} without a week is the calendar year, and {@code h} without {@code a} is parsed as
 *       the hour of the day.
 *   <li>The calendar is Gregorian for all dates, as in ISO 8601.
 * </ul>
 *
 * <p>Not thread-safe.
 */
@SuppressWarnings("JavaUtilDate") // DateTimeFormatter gives existing patterns another meaning.
final class TimestampPattern {
    private static final int NANO_DIGITS = 9;
    private static final int MILLI_DIGITS = 3;

    /** Unlike the root locale, this one knows the full names of months, and zones such as CET. */
    private static final Locale PARSED_NAMES = Locale.US;

    /** Stands for the fraction in formatted text. It is a noncharacter of Unicode. */
    private static final String FRACTION_MARK = "\uFDD0";

    private static final Pattern TOKEN = Pattern.compile("'[^']*'|([a-zA-Z])\\1*");
    private static final Pattern TAIL =
            Pattern.compile(
                    "(?:[T ](?<time>\\d\\d:\\d\\d(?::\\d\\d)?))?(?:[.,](?<fraction>\\d{1,9}))? *"
                        + "(?:Z|UTC|GMT|[+-]00(?::?00)?|(?<offset>[+-]\\d\\d(?::?\\d\\d)?))?\\s*");

    private final String pattern;
    private final String letters;
    private final boolean repeatsField;
    private final SimpleDateFormat printer;

    /** The alternatives to try. There are several if the pattern has an ISO 8601 offset. */
    private final List<SimpleDateFormat> parsers;

    /** Parses up to the end of the fraction, to find its place. */
    private final SimpleDateFormat fractionFinder;

    private final int fractionDigits;

    /** Whether the fraction follows another field without a separator. */
    private final boolean fractionAdjacent;

    /**
     * Compiles a pattern.
     *
     * @throws IllegalArgumentException if the pattern is malformed
     */
    TimestampPattern(String given) {
        pattern = given.replace("ss.sss", "ss.SSS");
        List<String> fields =
                TOKEN.matcher(pattern)
                        .results()
                        .map(it -> it.group(1))
                        .filter(Objects::nonNull)
                        .toList();
        repeatsField = Set.copyOf(fields).size() < fields.size();
        letters = pattern.replaceAll("'[^']*'|[^a-zA-Z]", "");
        String dated = has('w') ? pattern : withLetter(pattern, 'Y', 'y');
        String parsed = has('a') ? dated : withLetter(dated, 'h', 'H');
        printer = compile(withField(dated, 'S', FRACTION_MARK), Locale.ROOT);
        parsers =
                Stream.of("XXX", "XX", "X")
                        .map(offset -> withField(parsed, 'X', offset))
                        .distinct()
                        .map(it -> compile(it, PARSED_NAMES))
                        .toList();
        String marked = withField(parsed, 'S', FRACTION_MARK);
        String beforeFraction = marked.substring(0, Math.max(0, marked.indexOf(FRACTION_MARK)));
        fractionDigits = (int) letters.chars().filter(letter -> letter == 'S').count();
        fractionAdjacent = beforeFraction.matches(".*[a-zA-Z]");
        fractionFinder = compile(beforeFraction + "S".repeat(fractionDigits), PARSED_NAMES);
        fractionFinder.setLenient(true);
    }

    private boolean has(char letter) {
        return letters.indexOf(letter) >= 0;
    }

    private static String withLetter(String pattern, char letter, char replacement) {
        return TOKEN.matcher(pattern)
                .replaceAll(
                        token ->
                                token.group().charAt(0) == letter
                                        ? token.group().replace(letter, replacement)
                                        : "$0");
    }

    private static String withField(String pattern, char letter, String replacement) {
        return TOKEN.matcher(pattern)
                .replaceAll(token -> token.group().charAt(0) == letter ? replacement : "$0");
    }

    private static SimpleDateFormat compile(String pattern, Locale names) {
        var calendar = new GregorianCalendar(TimeZone.getTimeZone("UTC"), Locale.ROOT);
        calendar.setGregorianChange(Date.from(Instant.ofEpochMilli(Long.MIN_VALUE)));
        calendar.setLenient(false);
        var format = new SimpleDateFormat(pattern, names);
        format.setCalendar(calendar);
        return format;
    }

    /** Formats a time in UTC. A fraction has at least three digits. */
    String format(Instant time) {
        String nanos =
                Integer.toString(1_000_000_000 + time.get(ChronoField.NANO_OF_SECOND)).substring(1);
        return printer.format(Date.from(time))
                .replace(
                        FRACTION_MARK,
                        nanos.substring(0, Math.clamp(fractionDigits, MILLI_DIGITS, NANO_DIGITS)));
    }

    /**
     * Parses a time, which is in UTC unless the text has a zone or an offset.
     *
     * @throws IllegalArgumentException if the text does not match or names no valid time
     */
    Instant parse(String text) {
        if (repeatsField) {
            throw new IllegalArgumentException(
                    "the timestamp format "
                            + pattern
                            + " has a field twice; minutes are mm, and seconds ss");
        }
        String whole = text;
        int nanos = 0;
        if (fractionDigits > 0) {
            var position = new ParsePosition(0);
            if (fractionFinder.parse(text, position) == null) {
                throw mismatch(text);
            }
            int end = position.getIndex();
            int start = fractionStart(text, end);
            if (end - start > NANO_DIGITS) {
                throw mismatch(text);
            }
            nanos = nanos(text.substring(start, end));
            whole = text.substring(0, start) + "0".repeat(end - start) + text.substring(end);
        }
        for (SimpleDateFormat parser : parsers) {
            var position = new ParsePosition(0);
            parser.setTimeZone(TimeZone.getTimeZone("UTC")); // Parsing a zone's name changes it.
            Date date = parser.parse(whole, position);
            if (date != null) {
                Instant time = date.toInstant().plusNanos(nanos);
                requireWholeYear(time, text);
                return withTail(time, text, position.getIndex());
            }
        }
        throw mismatch(text);
    }

    private int fractionStart(String text, int end) {
        if (fractionAdjacent) {
            return Math.max(0, end - fractionDigits);
        }
        int start = end;
        while (start > 0 && Character.isDigit(text.charAt(start - 1))) {
            start--;
        }
        return start;
    }

    private static int nanos(String fraction) {
        return Integer.parseInt(fraction + "0".repeat(NANO_DIGITS - fraction.length()));
    }

    /** Refuses 26 as a value of {@code yyyy}, which would be read as the year 26. */
    private void requireWholeYear(Instant time, String text) {
        int year = time.atOffset(ZoneOffset.UTC).getYear();
        if (year < 100 && !text.matches(".*0[01]\\d\\d.*")) {
            throw mismatch(text);
        }
    }

    /**
     * Applies the time of day, fraction and offset that follow the text which the pattern covers.
     */
    private Instant withTail(Instant time, String text, int start) {
        if (start == text.length()) {
            return time;
        }
        Matcher tail = TAIL.matcher(text).region(start, text.length());
        if (!tail.matches()) {
            throw mismatch(text);
        }
        String timeOfDay = tail.group("time");
        String fraction = tail.group("fraction");
        String offset = tail.group("offset");
        boolean hasHour = letters.matches(".*[HhKk].*");
        if ((timeOfDay != null && hasHour)
                || (fraction != null && timeOfDay == null && !pattern.endsWith("s"))
                || (offset != null
                        && ((timeOfDay == null && !hasHour) || letters.matches(".*[XZz].*")))) {
            throw mismatch(text);
        }
        try {
            return time.plusSeconds(
                            timeOfDay == null ? 0 : LocalTime.parse(timeOfDay).toSecondOfDay())
                    .plusNanos(fraction == null ? 0 : nanos(fraction))
                    .minusSeconds(offset == null ? 0 : ZoneOffset.of(offset).getTotalSeconds());
        } catch (DateTimeException outOfRange) {
            throw mismatch(text);
        }
    }

    private IllegalArgumentException mismatch(String text) {
        return new IllegalArgumentException(
                "'"
                        + text.substring(0, Math.min(text.length(), 60))
                        + "' is not a valid time in the timestamp format "
                        + pattern);
    }
}
