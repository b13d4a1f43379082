// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.runtime.Clock;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * One rate of a tenant: a token bucket that holds one second of the rate and can go into debt. A
 * client that overdraws it waits for the debt of all earlier clients too, so clients take turns.
 * Thread-safe.
 */
final class TokenBucket implements ClientQuota.Rate {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DEBT_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The number of samples over which the use is averaged. */
    private static final int SAMPLES = 6;

    private record Sample(long nanos, long chargedBytes) {}

    private final Clock clock;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>(0);
    private volatile long bytesPerSecond;

    /** The time at which the rate will have covered all charges. */
    private long paidAtNanos;

    private long chargedBytes;
    private long reportedBytes;

    TokenBucket(Clock clock) {
        this.clock = clock;
    }

    /** Sets the limit, where 0 means none. A changed limit starts with a full bucket. */
    synchronized void limit(long limit) {
        if (limit != bytesPerSecond) {
            bytesPerSecond = limit;
            paidAtNanos = clock.nanoTime() - SECOND_NANOS;
            reportedBytes = chargedBytes;
        }
    }

    @Override
    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    @Override
    public long charge(long bytes) {
        return bytesPerSecond == 0 ? 0 : Math.max(0, debtAfter(bytes));
    }

    /** Charges bytes and returns the debt in nanoseconds, which is negative while tokens remain. */
    synchronized long debtAfter(long bytes) {
        long now = clock.nanoTime();
        chargedBytes += bytes;
        paidAtNanos = now + plus(Math.max(paidAtNanos - now, -SECOND_NANOS), bytes);
        return paidAtNanos - now;
    }

    private long plus(long debtNanos, long bytes) {
        return bytesPerSecond == 0
                ? -SECOND_NANOS
                : Math.min(
                        Math.round(debtNanos + (double) bytes * SECOND_NANOS / bytesPerSecond),
                        MAX_DEBT_NANOS);
    }

    /** Returns the bytes that were charged since the last call. */
    synchronized long takeUnreported() {
        long bytes = chargedBytes - reportedBytes;
        reportedBytes = chargedBytes;
        return bytes;
    }

    /** Adopts the cluster's debt, which includes the bytes of the last {@link #takeUnreported}. */
    synchronized void follow(long debtNanos) {
        paidAtNanos = clock.nanoTime() + plus(debtNanos, chargedBytes - reportedBytes);
    }

    /** Takes a sample for {@link #usedBytesPerSecond}. */
    synchronized void sample() {
        if (samples.size() == SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(clock.nanoTime(), chargedBytes));
    }

    /** Returns the average use since the oldest sample, over one second at least. */
    synchronized long usedBytesPerSecond() {
        Sample oldest = samples.peekFirst();
        if (oldest == null) {
            return 0;
        }
        long nanos = Math.max(clock.nanoTime() - oldest.nanos(), SECOND_NANOS);
        return Math.round((double) (chargedBytes - oldest.chargedBytes()) * SECOND_NANOS / nanos);
    }
}
