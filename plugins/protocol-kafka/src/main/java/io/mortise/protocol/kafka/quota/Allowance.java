// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import java.util.concurrent.TimeUnit;

/**
 * What the clients that share one quota have used: a token bucket that holds one second's worth and
 * may go into debt. Any thread.
 */
public final class Allowance {
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps sums from overflowing. */
    private static final long MAX_DEBT_NANOS = TimeUnit.DAYS.toNanos(1);

    private final double quota;
    private final double nanosPerUnit;

    /** When all that was used is paid for. */
    private long paidAtNanos;

    Allowance(QuotaKind kind, double quota, long nowNanos) {
        this.quota = quota;
        this.nanosPerUnit = kind.nanosPerUnit(quota);
        this.paidAtNanos = nowNanos - BURST_NANOS;
    }

    /** As it was set. */
    public double quota() {
        return quota;
    }

    /**
     * Notes what was used.
     *
     * @param amount bytes, or nanoseconds of work
     * @return for how many nanoseconds its clients have to pause; 0 within the quota
     */
    public synchronized long use(long amount, long nowNanos) {
        double debt = Math.max(paidAtNanos - nowNanos, -BURST_NANOS) + amount * nanosPerUnit;
        long bounded = Math.min((long) debt, MAX_DEBT_NANOS);
        paidAtNanos = nowNanos + bounded;
        return Math.max(0, bounded);
    }

    /** Whether a new one would be the same. */
    synchronized boolean isUnused(long nowNanos) {
        return paidAtNanos - nowNanos <= -BURST_NANOS;
    }
}
