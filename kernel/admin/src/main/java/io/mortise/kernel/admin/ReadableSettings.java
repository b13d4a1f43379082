// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats durations and sizes in the units that settings accept, such as {@code 7 d}. */
final class ReadableSettings {
    private record Unit(String symbol, long factor) {}

    private static final List<Unit> DURATIONS =
            List.of(
                    new Unit("d", 86_400_000),
                    new Unit("h", 3_600_000),
                    new Unit("min", 60_000),
                    new Unit("s", 1_000),
                    new Unit("ms", 1));
    private static final List<Unit> SIZES =
            List.of(
                    new Unit("TiB", 1L << 40),
                    new Unit("GiB", 1L << 30),
                    new Unit("MiB", 1L << 20),
                    new Unit("KiB", 1L << 10),
                    new Unit("B", 1));

    private ReadableSettings() {}

    /** Returns the settings that are durations or sizes, formatted. */
    static Map<String, String> of(Map<String, String> settings) {
        Map<String, String> readable = new LinkedHashMap<>();
        settings.forEach(
                (name, value) -> {
                    String text = format(name, value);
                    if (text != null) {
                        readable.put(name, text);
                    }
                });
        return readable;
    }

    private static @Nullable String format(String name, String value) {
        if (!name.endsWith(".ms") && !name.endsWith(".bytes")) {
            return null;
        }
        long number;
        try {
            number = Long.parseLong(value);
        } catch (NumberFormatException notSet) {
            return null;
        }
        if (number == Long.MAX_VALUE || (number == -1 && name.contains("retention"))) {
            return "unlimited";
        }
        return number < 0 ? null : format(number, name.endsWith(".ms") ? DURATIONS : SIZES);
    }

    private static String format(long number, List<Unit> units) {
        Unit unit =
                units.stream()
                        .filter(it -> it.factor <= number)
                        .findFirst()
                        .orElse(units.getLast());
        BigDecimal factor = BigDecimal.valueOf(unit.factor);
        BigDecimal rounded = BigDecimal.valueOf(number).divide(factor, 1, RoundingMode.HALF_UP);
        boolean exact = rounded.multiply(factor).compareTo(BigDecimal.valueOf(number)) == 0;
        return (exact ? "" : "about ")
                + rounded.stripTrailingZeros().toPlainString()
                + " "
                + unit.symbol;
    }
}
