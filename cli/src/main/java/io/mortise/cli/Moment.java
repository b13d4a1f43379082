// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;

/** A time as people give it on the command line. */
final class Moment {
    /** What is said of a text that is none. */
    static final String EXPECTED =
            "neither a time such as 2026-12-19T18:00:00Z nor a while ago such as 90s, 10m, 2h, 7d";

    private Moment() {}

    /** A time with its offset from UTC, or a while ago; null for anything else. */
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
