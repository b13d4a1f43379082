// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.link;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the age of a figure that a link reads from its source periodically. One thread updates it,
 * and any thread may read it.
 */
final class SourceReading {
    /** Twice the longest period at which a link asks its source. */
    private static final long MAX_AGE_SECONDS = 20;

    private final Clock clock;
    private volatile long readNanos;
    private volatile boolean valid;

    SourceReading(Clock clock) {
        this.clock = clock;
        this.readNanos = clock.nanoTime();
    }

    void succeeded() {
        readNanos = clock.nanoTime();
        valid = true;
    }

    void failed() {
        valid = false;
    }

    /** Returns true if the last attempt to read the figure has succeeded, and is recent. */
    boolean isCurrent() {
        return valid && ageSeconds() < MAX_AGE_SECONDS;
    }

    /** Returns the time since the last success. */
    long ageSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - readNanos);
    }
}
