// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.TimeUnit;

/**
 * Gives the leader one more election timeout after this process was paused. A member that did not
 * run cannot tell that the leader was silent: its heartbeats may wait in the socket, or it was
 * paused too. The grace is given once for each silence, so repeated pauses cannot prevent an
 * election. Thread-safe.
 */
final class PauseGrace {
    /** The interval at which {@link #tick} must be called. */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Clock clock;
    private final long timeoutNanos;

    /** Heartbeats are half a timeout apart, so a shorter pause starts no election. */
    private final long minPauseNanos;

    private volatile boolean available;

    // Guarded by this.
    private long lastTickNanos;
    private long endNanos;

    PauseGrace(Clock clock, int electionTimeoutMillis) {
        this.clock = clock;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
        this.minPauseNanos = Math.max(timeoutNanos / 2, 2 * TICK_NANOS);
        this.lastTickNanos = clock.nanoTime();
        this.endNanos = lastTickNanos;
    }

    void heardFromLeader() {
        available = true;
    }

    synchronized void tick() {
        long nowNanos = clock.nanoTime();
        if (available && nowNanos - lastTickNanos > minPauseNanos) {
            available = false;
            endNanos = nowNanos + timeoutNanos;
        }
        lastTickNanos = nowNanos;
    }

    /** Returns true while this member must deny pre-votes. */
    synchronized boolean isActive() {
        tick(); // After a pause, a request may arrive before the timer fires.
        return endNanos - lastTickNanos > 0;
    }
}
