// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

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
        if (!text.matches("[0-9]{1,9}[smhd]")) {
            try {
                return OffsetDateTime.parse(text).toInstant();
            } catch (DateTimeException none) {
                return null;
            }
        }
        long count = Long.parseLong(text.substring(0, text.length() - 1));
        Duration ago =
                switch (text.charAt(text.length() - 1)) {
                    case 's' -> Duration.ofSeconds(count);
                    case 'm' -> Duration.ofMinutes(count);
                    case 'h' -> Duration.ofHours(count);
                    default -> Duration.ofDays(count);
                };
        return Instant.now().minus(ago);
    }
}
