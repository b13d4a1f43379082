// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import io.mortise.kernel.queue.NamedQueue.Estimates;
import io.mortise.kernel.traffic.Volume;

import java.util.concurrent.TimeUnit;

/**
 * The recent past of a queue that has messages. Each query returns how long its condition has
 * lasted, or -1 if it does not hold. Not thread-safe.
 */
final class QueueTrend {
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(44);

    /** A queue must grow in {@link #PERIODS} consecutive periods of about this length. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(14);

    private static final int PERIODS = 3;

    /** Growth below this number, or below a tenth of the arrivals, is normal variation. */
    private static final long MIN_GROWTH = 10;

    /** Growth has ended if the queue shrinks, or has kept its length for this long. */
    private static final long KEPT_NANOS = PERIODS * PERIOD_NANOS;

    /** The longest pause between two repeated deliveries of one incident. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private long progressNanos;

    private int repeatedDeliveries;
    private int samplesWithReturns;
    private long firstReturnNanos;
    private long lastReturnNanos;

    private long periodNanos;
    private long readyAtPeriod;
    private int grownPeriods;
    private long growthStartNanos;
    private long readyAtGrowthStart;
    private long arrivals;
    private boolean growing;
    private long grewNanos;

    QueueTrend(Estimates first, long now) {
        this.progressNanos = now;
        this.repeatedDeliveries = first.repeatedDeliveries();
        this.periodNanos = now;
        this.readyAtPeriod = first.ready();
        restartGrowth(first.ready(), now);
    }

    void add(Estimates counts, Volume volume, long now) {
        if (volume.messagesOut() > 0 || counts.inFlight() == 0) {
            progressNanos = now;
        }
        addReturns(counts.repeatedDeliveries(), now);
        arrivals += volume.messagesIn();
        if (now - periodNanos >= PERIOD_NANOS) {
            endPeriod(counts.ready(), now);
        }
    }

    private void addReturns(int count, long now) {
        if (now - lastReturnNanos > RETURN_NANOS) {
            samplesWithReturns = 0;
        }
        if (count != repeatedDeliveries) {
            repeatedDeliveries = count;
            firstReturnNanos = samplesWithReturns++ == 0 ? now : firstReturnNanos;
            lastReturnNanos = now;
        }
    }

    private void endPeriod(long ready, long now) {
        if (ready > readyAtPeriod) {
            long growth = ready - readyAtGrowthStart;
            grewNanos = now;
            growing |= ++grownPeriods >= PERIODS && growth >= Math.max(MIN_GROWTH, arrivals / 10);
        } else if (!growing || ready < readyAtPeriod || now - grewNanos > KEPT_NANOS) {
            restartGrowth(ready, now);
        }
        periodNanos = now;
        readyAtPeriod = ready;
    }

    private void restartGrowth(long ready, long now) {
        growing = false;
        grownPeriods = 0;
        growthStartNanos = now;
        readyAtGrowthStart = ready;
        arrivals = 0;
    }

    long stuckNanos(long now) {
        return now - progressNanos >= STUCK_NANOS ? now - progressNanos : -1;
    }

    long returningNanos(long now) {
        return samplesWithReturns >= 2 ? now - firstReturnNanos : -1;
    }

    long growingNanos(long now) {
        return growing ? now - growthStartNanos : -1;
    }
}
