// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.mqtt.mapping;

import io.mortise.spi.broker.ReplayStart;
import io.mortise.spi.broker.ReplayStart.Kind;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the second level of {@code $replay/START/filter}. */
final class ReplaySyntax {
    private static final Pattern AGE = Pattern.compile("(\\d{1,9})([smhd])");
    private static final Pattern NUMBER = Pattern.compile("(time|offset)=(\\d{1,18})");
    private static final int MAX_LENGTH = 40;

    private ReplaySyntax() {}

    /** Returns the start that the level names, or null if it is malformed. */
    static @Nullable ReplayStart parse(String level) {
        if (level.equals("earliest")) {
            return ReplayStart.EARLIEST;
        }
        Matcher age = AGE.matcher(level);
        if (age.matches()) {
            return new ReplayStart(
                    Kind.AGE, unit(age.group(2)).toMillis(Long.parseLong(age.group(1))));
        }
        Matcher number = NUMBER.matcher(level);
        if (number.matches()) {
            return new ReplayStart(
                    number.group(1).equals("time") ? Kind.TIME : Kind.OFFSET,
                    Long.parseLong(number.group(2)));
        }
        return level.length() <= MAX_LENGTH && level.endsWith("Z") && !level.contains("+")
                ? instant(level)
                : null;
    }

    private static TimeUnit unit(String letter) {
        return switch (letter) {
            case "s" -> TimeUnit.SECONDS;
            case "m" -> TimeUnit.MINUTES;
            case "h" -> TimeUnit.HOURS;
            default -> TimeUnit.DAYS;
        };
    }

    private static @Nullable ReplayStart instant(String text) {
        try {
            return new ReplayStart(Kind.TIME, Math.max(0, Instant.parse(text).toEpochMilli()));
        } catch (DateTimeParseException | ArithmeticException malformed) {
            return null;
        }
    }
}
