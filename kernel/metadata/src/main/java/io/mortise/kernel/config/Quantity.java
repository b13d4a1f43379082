// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations and sizes with a unit, such as {@code 7d} and {@code 64MB}. This applies to
 * integer settings whose name ends with their unit, such as {@code retention.ms}, {@code ringBytes}
 * and {@code checkpointSeconds}.
 */
public final class Quantity {
    private static final Pattern WITH_UNIT =
            Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?) ?([A-Za-z]{1,7})");

    /** The size units in bytes. Prefixes are powers of 1024, as everywhere in the broker. */
    private static final Map<String, Long> SIZES =
            Map.ofEntries(
                    Map.entry("b", 1L),
                    Map.entry("k", 1L << 10),
                    Map.entry("kb", 1L << 10),
                    Map.entry("kib", 1L << 10),
                    Map.entry("m", 1L << 20),
                    Map.entry("mb", 1L << 20),
                    Map.entry("mib", 1L << 20),
                    Map.entry("g", 1L << 30),
                    Map.entry("gb", 1L << 30),
                    Map.entry("gib", 1L << 30),
                    Map.entry("t", 1L << 40),
                    Map.entry("tb", 1L << 40),
                    Map.entry("tib", 1L << 40));

    /** The duration units in milliseconds. */
    private static final Map<String, Long> DURATIONS =
            Map.of(
                    "ms", 1L,
                    "s", 1_000L,
                    "m", 60_000L,
                    "min", 60_000L,
                    "h", 3_600_000L,
                    "d", 86_400_000L,
                    "w", 604_800_000L);

    /** The suffixes of setting names, and the units that they imply. */
    private static final List<Unit> UNITS =
            List.of(
                    new Unit("bytes", SIZES, 1, "bytes, or as in 64kB, 16MB, 2GB"),
                    new Unit("bytespersecond", SIZES, 1, "bytes, or as in 64kB, 16MB, 2GB"),
                    new Unit("ms", DURATIONS, 1, "milliseconds, or as in 30s, 12h, 7d"),
                    new Unit("millis", DURATIONS, 1, "milliseconds, or as in 30s, 12h, 7d"),
                    new Unit("seconds", DURATIONS, 1_000, "seconds, or as in 30s, 12h, 7d"),
                    new Unit("minutes", DURATIONS, 60_000, "minutes, or as in 12h, 7d"));

    private Quantity() {}

    private record Unit(String ending, Map<String, Long> factors, long one, String words) {
        boolean isOf(String key) {
            String lower = key.toLowerCase(Locale.ROOT);
            int before = key.length() - ending.length() - 1;
            return lower.endsWith(ending)
                    && (before < 0
                            || key.charAt(before) == '.'
                            || Character.isUpperCase(key.charAt(before + 1)));
        }
    }

    /**
     * Converts a value with a unit to an integer in the setting's unit.
     *
     * @return the integer as text, or {@code value} unchanged if it has no unit, its unit does not
     *     apply to the setting, or the result is not an integer
     */
    public static String plain(String key, String value) {
        Matcher parts = WITH_UNIT.matcher(value.trim());
        Unit unit = unit(key);
        if (unit == null || !parts.matches()) {
            return value;
        }
        String name = parts.group(2);
        Long factor = unit.factors.get(name.equals("M") ? "mb" : name.toLowerCase(Locale.ROOT));
        if (factor == null) {
            return value;
        }
        try {
            return new BigDecimal(parts.group(1))
                    .multiply(BigDecimal.valueOf(factor))
                    .divide(BigDecimal.valueOf(unit.one))
                    .toBigIntegerExact()
                    .toString();
        } catch (ArithmeticException fraction) {
            return value;
        }
    }

    /** Returns an error message suffix that explains the setting's unit, or "" if it has none. */
    public static String hint(String key) {
        Unit unit = unit(key);
        return unit == null ? "" : " (" + unit.words + ")";
    }

    private static @Nullable Unit unit(String key) {
        for (Unit unit : UNITS) {
            if (unit.isOf(key)) {
                return unit;
            }
        }
        return null;
    }
}
