// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the intervals of which PostgreSQL would drop a part. A type such as {@code interval year}
 * drops everything below its last field, and every interval type rounds a fraction of a year to
 * months (PostgreSQL manual, 8.5.4).
 */
final class IntervalFields {
    private static final Pattern LAST_FIELD =
            Pattern.compile("interval (?:\\w+ to )?(year|month|day|hour|minute)(?:\\[])?");
    private static final Pattern TERM = Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)\\s*+([a-z]*+)");
    private static final Pattern BETWEEN_TERMS = Pattern.compile("(?:[-+@,\\s]|ago|infinity)*+");
    private static final Pattern DAYS_BEFORE_TIME = Pattern.compile("(\\d)\\s++([-+]?\\d++:)");
    private static final Pattern WITH_SECONDS = Pattern.compile("(\\d++):(\\d++):([\\d.]++)");
    private static final Pattern WITHOUT_SECONDS = Pattern.compile("(\\d++):(\\d++)(?!\\.)");
    private static final Pattern YEARS_AND_MONTHS = Pattern.compile("(\\d)-(\\d++)");

    /** Longer text is not parsed, because the patterns can take quadratic time. */
    private static final int MAX_LENGTH = 256;

    // Lengths in microseconds. PostgreSQL converts a fraction of a month at 30 days.
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long DAY = 24 * HOUR;
    private static final long MONTH = 30 * DAY;
    private static final long YEAR = 12 * MONTH;

    private IntervalFields() {}

    /**
     * Returns true if the type would drop a part of the interval. A type that is limited to fields
     * takes no notation that this class cannot check.
     */
    static boolean loses(String type, String interval) {
        Matcher field = LAST_FIELD.matcher(type);
        boolean limited = field.matches();
        if (!limited && interval.indexOf('.') < 0) {
            return false;
        }
        String terms = asTerms(interval);
        if (terms == null || !BETWEEN_TERMS.matcher(TERM.matcher(terms).replaceAll("")).matches()) {
            return limited;
        }
        long step = limited ? length(field.group(1)) : 1;
        for (Matcher term = TERM.matcher(terms); term.find(); ) {
            long unit = length(term.group(2));
            if (unit == 0 ? limited : !fits(new BigDecimal(term.group(1)), unit, step)) {
                return true;
            }
        }
        return false;
    }

    /** Months, days and time are stored separately, so 24 hours do not fit a step of one day. */
    private static boolean fits(BigDecimal amount, long unit, long step) {
        if ((step >= MONTH && unit < MONTH) || (step >= DAY && unit < DAY)) {
            return amount.signum() == 0;
        }
        long kept = unit >= YEAR ? Math.max(step, MONTH) : step;
        return amount.multiply(BigDecimal.valueOf(unit))
                        .remainder(BigDecimal.valueOf(kept))
                        .signum()
                == 0;
    }

    /** Rewrites an interval as numbers with units, or returns null if that is not possible. */
    private static @Nullable String asTerms(String interval) {
        if (interval.length() > MAX_LENGTH) {
            return null;
        }
        String text = interval.toLowerCase(Locale.ROOT);
        if (text.startsWith("p")) {
            String[] parts = text.substring(1).split("t", 2);
            String date = parts[0].replace("m", "mon");
            String time = parts.length == 2 ? parts[1] : "";
            return endsWithUnit(date) && endsWithUnit(time) ? date + " " + time : null;
        }
        text = DAYS_BEFORE_TIME.matcher(text).replaceAll("$1d $2");
        text = WITH_SECONDS.matcher(text).replaceAll("$1h$2m$3s");
        text = WITHOUT_SECONDS.matcher(text).replaceAll("$1h$2m");
        return YEARS_AND_MONTHS.matcher(text).replaceAll("$1y$2mon");
    }

    private static boolean endsWithUnit(String part) {
        return part.isEmpty() || Character.isLetter(part.charAt(part.length() - 1));
    }

    /** Returns the length of a unit in microseconds, or 0 if the unit is not known. */
    private static long length(String unit) {
        return switch (unit) {
            case "millennium", "millennia" -> 1_000 * YEAR;
            case "century", "centuries" -> 100 * YEAR;
            case "decade", "decades" -> 10 * YEAR;
            case "y", "yr", "yrs", "year", "years" -> YEAR;
            case "mon", "mons", "month", "months" -> MONTH;
            case "w", "week", "weeks" -> 7 * DAY;
            case "d", "day", "days" -> DAY;
            case "h", "hr", "hrs", "hour", "hours" -> HOUR;
            case "m", "min", "mins", "minute", "minutes" -> 60 * SECOND;
            case "", "s", "sec", "secs", "second", "seconds" -> SECOND;
            case "ms", "millisecond", "milliseconds" -> 1_000;
            case "us", "microsecond", "microseconds" -> 1;
            default -> 0;
        };
    }
}
