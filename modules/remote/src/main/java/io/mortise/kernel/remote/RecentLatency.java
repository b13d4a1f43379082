// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.spi.runtime.Clock;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** The median of the last five durations, which one outlier does not change. Thread-safe. */
public final class RecentLatency {
    private static final int SAMPLES = 5;
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Clock clock;

    // Guarded by this.
    private final ArrayDeque<Long> samples = new ArrayDeque<>();
    private long lastNanos;
    private long median;

    public RecentLatency(Clock clock) {
        this.clock = clock;
    }

    /** Notes an operation that has just ended. */
    public synchronized void record(long startNanos) {
        long now = clock.nanoTime();
        if (now - lastNanos > MAX_AGE_NANOS) {
            samples.clear();
        } else if (samples.size() == SAMPLES) {
            samples.remove();
        }
        samples.add(now - startNanos);
        lastNanos = now;
        median =
                samples.size() <= SAMPLES / 2
                        ? 0
                        : samples.stream().sorted().toList().get((samples.size() - 1) / 2);
    }

    /** Returns the median, or 0 if fewer than three operations have ended recently. */
    public synchronized long nanos() {
        return clock.nanoTime() - lastNanos > MAX_AGE_NANOS ? 0 : median;
    }
}
