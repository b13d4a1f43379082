// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.sink;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tests whether ClickHouse stores the text of a date or a time unchanged. Immutable.
 *
 * @param zone the zone in which the server reads a time without an offset
 * @param digits the number of digits of a second's fraction that may differ from zero
 */
record ClickHouseTimes(ZoneId zone, int digits) {
    private static final Pattern DATE_TIME =
            Pattern.compile(
                    "(\\d{4})-(\\d\\d)-(\\d\\d)(?:[T"
                        + " ](\\d\\d):(\\d\\d):(\\d\\d)(?:\\.(\\d+))?(Z|[-+]\\d\\d:?\\d\\d)?)?");
    private static final Pattern TIME =
            Pattern.compile("-?\\d{1,3}:[0-5]\\d:[0-5]\\d(?:\\.(\\d+))?");

    /** Returns the zone with a name, or the fallback if the JDK does not know the name. */
    static ZoneId zone(String name, ZoneId fallback) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException _) {
            return fallback;
        }
    }

    /** Tests a date without a time of day. */
    static boolean isDate(String text, int firstYear, int lastYear) {
        Matcher match = DATE_TIME.matcher(text);
        try {
            return match.matches()
                    && match.group(4) == null
                    && isInYears(date(match), firstYear, lastYear);
        } catch (DateTimeException _) {
            return false;
        }
    }

    /** Returns true if the server may take text for a date, whether or not it is a valid one. */
    static boolean resemblesDate(String text) {
        return DATE_TIME.matcher(text).matches();
    }

    /** Tests a date with an optional time of day, which must name one instant. */
    boolean isDateTime(String text, int firstYear, int lastYear) {
        Matcher match = DATE_TIME.matcher(text);
        if (!match.matches() || !holds(match.group(7))) {
            return false;
        }
        try {
            LocalDateTime local =
                    date(match)
                            .atTime(
                                    match.group(4) == null
                                            ? LocalTime.MIDNIGHT
                                            : LocalTime.of(
                                                    number(match, 4),
                                                    number(match, 5),
                                                    number(match, 6)));
            List<ZoneOffset> offsets =
                    match.group(8) == null
                            ? zone.getRules().getValidOffsets(local)
                            : List.of(ZoneOffset.of(match.group(8)));
            // The server would store an instant before the column's range as the start of the
            // range.
            return offsets.size() == 1
                    && isInYears(local.toLocalDate(), firstYear, lastYear)
                    && local.minusSeconds(offsets.getFirst().getTotalSeconds()).getYear()
                            >= firstYear;
        } catch (DateTimeException _) {
            return false;
        }
    }

    /** Tests hours, minutes and seconds. The server would read 12:00 as twelve minutes. */
    boolean isTime(String text) {
        Matcher match = TIME.matcher(text);
        return match.matches() && holds(match.group(1));
    }

    /**
     * Returns true if the server cuts only zeros off the digits of a fraction, or there is none.
     */
    boolean holds(@Nullable String fraction) {
        for (int i = digits; fraction != null && i < fraction.length(); i++) {
            if (fraction.charAt(i) != '0') {
                return false;
            }
        }
        return true;
    }

    private static boolean isInYears(LocalDate date, int first, int last) {
        return date.getYear() >= first && date.getYear() <= last;
    }

    private static LocalDate date(Matcher match) {
        return LocalDate.of(number(match, 1), number(match, 2), number(match, 3));
    }

    private static int number(Matcher match, int group) {
        return Integer.parseInt(match.group(group));
    }
}
