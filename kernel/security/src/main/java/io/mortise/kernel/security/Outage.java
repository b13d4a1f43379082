// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Tracks whether one kind of request to an external system is failing. The broker sends no probes,
 * so an outage ends with the next success, or when its last failure is too old to tell.
 * Thread-safe.
 */
final class Outage {
    static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Clock clock;

    /** The time of the last failure, or null if a request has succeeded since. */
    private volatile @Nullable Long failedNanos;

    Outage(Clock clock) {
        this.clock = clock;
    }

    void failed() {
        failedNanos = clock.nanoTime();
    }

    void succeeded() {
        failedNanos = null;
    }

    boolean isActive() {
        Long last = failedNanos;
        return last != null && clock.nanoTime() - last < EXPIRY_NANOS;
    }
}
