// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;

/**
 * Admits new state while the live heap is below a limit (ADR 64). The heap's occupancy includes
 * garbage, so only a full collection can show that the limit is reached, or that deletions have
 * made room. This class requests such collections, and spaces them by the time that they take.
 */
final class HeapBudget {
    private static final Logger LOG = LoggerFactory.getLogger(HeapBudget.class);
    private static final double LIMIT_FRACTION = 0.8;

    /** While clients ask for state, collections take about a tenth of the time at most. */
    private static final int BUSY_SPACING = 10;

    private static final long MIN_BUSY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** While no client asks, a collection only keeps the alarm up to date. */
    private static final int IDLE_SPACING = 50;

    private static final long MIN_IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Heap heap;
    private final Clock clock;
    private final long limitBytes;

    /** The occupancy at which a broker that still admits state collects without delay. */
    private final long urgentBytes;

    private final Metrics.Counter refusals;
    private volatile boolean full;
    private volatile boolean asked;
    private volatile long liveBytes;

    // Used only by sample().
    private long collectedAtNanos;
    private long pauseNanos;

    HeapBudget(Heap heap, Clock clock, Metrics.Counter refusals) {
        this.refusals = refusals;
        this.heap = heap;
        this.clock = clock;
        this.limitBytes = (long) (heap.capacityBytes() * LIMIT_FRACTION);
        this.urgentBytes = limitBytes + (heap.capacityBytes() - limitBytes) / 2;
        this.collectedAtNanos = clock.nanoTime() - MIN_IDLE_INTERVAL_NANOS;
    }

    @Nullable Refusal admit(String what) {
        if (!asked) {
            asked = true;
        }
        if (!full) {
            return null;
        }
        refusals.add(1);
        return new Refusal(Reason.QUOTA_EXCEEDED, "no memory for " + what + ": " + usage());
    }

    /**
     * Measures the heap. Called periodically, by one thread at a time.
     *
     * @param reservedBytes counted as if they were live
     */
    void sample(long reservedBytes) {
        long occupied = heap.occupiedBytes() + reservedBytes;
        if (occupied < limitBytes) {
            // An upper bound is enough, and there may have been no collection yet.
            update(occupied);
        } else if ((!full && asked && occupied >= urgentBytes) || isCollectionDue()) {
            long startNanos = clock.nanoTime();
            heap.collect();
            collectedAtNanos = clock.nanoTime();
            pauseNanos = collectedAtNanos - startNanos;
            asked = false;
            update(heap.liveBytes() + reservedBytes);
        }
    }

    private boolean isCollectionDue() {
        long interval =
                asked
                        ? Math.max(MIN_BUSY_INTERVAL_NANOS, BUSY_SPACING * pauseNanos)
                        : Math.max(MIN_IDLE_INTERVAL_NANOS, IDLE_SPACING * pauseNanos);
        return clock.nanoTime() - collectedAtNanos >= interval;
    }

    private void update(long live) {
        boolean wasFull = full;
        liveBytes = live;
        full = live >= limitBytes;
        if (full && !wasFull) {
            LOG.warn("New state is refused: {}", usage());
        } else if (wasFull && !full) {
            LOG.info("New state is admitted again: at most {} MB of the heap are live", live >> 20);
        }
    }

    /** As {@link #isFull}, for a request that may add state. */
    boolean isFullForRequest() {
        if (!full && !asked) {
            asked = true;
        }
        return full;
    }

    boolean isFull() {
        return full;
    }

    String usage() {
        return ("the broker's state takes %d MB of the heap, and the limit is %d MB. Delete what is"
                        + " no longer needed, or raise -Xmx in MORTISE_JAVA_OPTS")
                .formatted(liveBytes >> 20, limitBytes >> 20);
    }

    long liveBytes() {
        return liveBytes;
    }

    long limitBytes() {
        return limitBytes;
    }
}
