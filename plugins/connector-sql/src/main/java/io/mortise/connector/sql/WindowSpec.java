// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.concurrent.TimeUnit;

/**
 * Windows of a fixed length. Each starts at a multiple of the advance, and excludes its end.
 *
 * @param zone if not null, the size and the advance are whole calendar days in this zone
 */
record WindowSpec(long sizeMillis, long advanceMillis, @Nullable ZoneId zone) {
    static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** Returns the start of the first window that ends after a time. */
    long firstStart(long timeMillis) {
        return instant(
                (Math.floorDiv(local(timeMillis) - sizeMillis, advanceMillis) + 1) * advanceMillis);
    }

    /** Returns the start of the last window that contains a time. */
    long lastStart(long timeMillis) {
        return instant(Math.floorDiv(local(timeMillis), advanceMillis) * advanceMillis);
    }

    long nextStart(long startMillis) {
        return instant(local(startMillis) + advanceMillis);
    }

    long end(long startMillis) {
        return instant(local(startMillis) + sizeMillis);
    }

    /** Returns true if windows overlap, and each consists of whole advances. */
    boolean hasPanes() {
        return sizeMillis > advanceMillis && sizeMillis % advanceMillis == 0;
    }

    /** Maps a time to a scale on which all days have the same length. */
    private long local(long timeMillis) {
        return zone == null
                ? timeMillis
                : LocalDate.ofInstant(Instant.ofEpochMilli(timeMillis), zone).toEpochDay()
                        * DAY_MILLIS;
    }

    private long instant(long localMillis) {
        return zone == null
                ? localMillis
                : LocalDate.ofEpochDay(localMillis / DAY_MILLIS)
                        .atStartOfDay(zone)
                        .toInstant()
                        .toEpochMilli();
    }
}
