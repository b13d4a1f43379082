// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.reader;

import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.spi.queue.QueueCounts;

import java.util.function.Consumer;

/**
 * Computes the statistics of one queue. The age of the oldest ready message is not always known and
 * may have to be read from the log. Confined to the queue's executor ({@code QueueExecutor}). Only
 * {@link #oldestMillis} may be called from other threads.
 */
public final class QueueStatistics {
    /** The maximum number of attempts, so that an unreadable log does not block the caller. */
    private static final int MAX_LOOKS = 100;

    private static final long LOOK_NANOS = 1_000_000;

    private final QueueReader queue;
    private volatile long oldestMillis = -1;

    QueueStatistics(QueueReader queue) {
        this.queue = queue;
    }

    /** Returns the counts that are known without reading the log. */
    public QueueCounts counts() {
        long oldest = Long.MAX_VALUE;
        for (Backlog each : queue.backlogs().busy()) {
            oldest = Math.min(oldest, each.active().lines().oldestMillis());
        }
        return queue.state()
                .limits()
                .counts(
                        oldest == Long.MAX_VALUE ? -1 : oldest,
                        queue.state().consumers(),
                        queue.state().intake());
    }

    /**
     * Passes the counts to {@code then} once the queue has read all records that are visible now.
     */
    public void take(Consumer<QueueCounts> then) {
        queue.upToDate(() -> take(then, MAX_LOOKS));
    }

    private void take(Consumer<QueueCounts> then, int looks) {
        QueueCounts counts = counts();
        boolean retries = looks > 0 && lacksAge(counts);
        queue.state().requestAge(retries);
        if (retries) {
            queue.state().dispatcher().scheduleDispatch();
            queue.state().executor().later(() -> take(then, looks - 1), LOOK_NANOS);
        } else {
            then.accept(counts);
        }
    }

    private boolean lacksAge(QueueCounts counts) {
        return counts.ready() > 0 && counts.oldestMillis() < 0 && !queue.state().ended();
    }

    /** Refreshes {@link #oldestMillis}, or requests the read that the next refresh needs. */
    void look() {
        QueueCounts counts = counts();
        oldestMillis = counts.oldestMillis();
        if (lacksAge(counts)) {
            queue.state().requestAge(true);
            queue.state().dispatcher().scheduleDispatch();
        }
    }

    /**
     * Returns the time since which the oldest message has been ready, as of the last {@link #look},
     * or -1 if there is none or it is unknown. Thread-safe.
     */
    long oldestMillis() {
        return oldestMillis;
    }
}
