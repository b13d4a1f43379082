// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the usage of the clients that share one quota, as a token bucket that holds one second of
 * quota and can go into debt. Thread-safe.
 */
public final class Allowance {
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The maximum debt, which prevents arithmetic overflow. */
    private static final long MAX_DEBT_NANOS = TimeUnit.DAYS.toNanos(1);

    private final double quota;
    private final double nanosPerUnit;

    /** The time at which the quota will have covered all usage so far. */
    private long paidAtNanos;

    Allowance(QuotaKind kind, double quota, long nowNanos) {
        this.quota = quota;
        this.nanosPerUnit = kind.nanosPerUnit(quota);
        this.paidAtNanos = nowNanos - BURST_NANOS;
    }

    /** Returns the configured quota value. */
    public double quota() {
        return quota;
    }

    /**
     * Records usage.
     *
     * @param amount bytes, or nanoseconds of request handling
     * @return the throttle time in nanoseconds, or 0 if the usage is within the quota
     */
    public synchronized long use(long amount, long nowNanos) {
        double debt = Math.max(paidAtNanos - nowNanos, -BURST_NANOS) + amount * nanosPerUnit;
        long bounded = Math.min((long) debt, MAX_DEBT_NANOS);
        paidAtNanos = nowNanos + bounded;
        return Math.max(0, bounded);
    }

    /** Returns true if the bucket is full, and therefore equivalent to a new one. */
    synchronized boolean isUnused(long nowNanos) {
        return paidAtNanos - nowNanos <= -BURST_NANOS;
    }
}
