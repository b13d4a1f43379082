// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;

/** Parses absolute and relative times given on the command line. */
final class Moment {
    /** The part of an error message that describes the accepted time formats. */
    static final String EXPECTED =
            "neither a time such as 2026-12-19T18:00:00Z nor a relative time such as 90s, 10m, 2h,"
                    + " 7d";

    private Moment() {}

    /**
     * Parses a time with a UTC offset, or a duration before now. Returns null for any other text.
     */
    static @Nullable Instant parse(String text) {
        Duration ago = duration(text);
        try {
            return ago == null ? OffsetDateTime.parse(text).toInstant() : Instant.now().minus(ago);
        } catch (DateTimeException none) {
            return null;
        }
    }

    /** Parses a duration such as {@code 90s} or {@code 7d}. Returns null for any other text. */
    private static @Nullable Duration duration(String text) {
        if (!text.matches("[0-9]{1,9}[smhd]")) {
            return null;
        }
        long count = Long.parseLong(text.substring(0, text.length() - 1));
        return switch (text.charAt(text.length() - 1)) {
            case 's' -> Duration.ofSeconds(count);
            case 'm' -> Duration.ofMinutes(count);
            case 'h' -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }

    /** Converts the value of an option that takes a duration. */
    static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration duration = duration(text);
            if (duration == null) {
                throw new TypeConversionException(
                        "'"
                                + Printable.line(text)
                                + "' is not a duration such as 90s, 10m, 2h, 7d");
            }
            return duration;
        }
    }
}
