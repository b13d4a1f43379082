// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.spi.queue.QueueCounts;

import java.util.function.Consumer;

/**
 * Counts one queue. Since when its first message waits is known as soon as somebody may take it;
 * before, it has to be read. Used on the lane but for {@link #oldestMillis}.
 */
final class QueueStatistics {
    /** A log that cannot be read must not hold up whoever counts. */
    private static final int MAX_LOOKS = 100;

    private static final long LOOK_NANOS = 1_000_000;

    private final QueueReader queue;
    private boolean asks;
    private volatile long oldestMillis = -1;

    QueueStatistics(QueueReader queue) {
        this.queue = queue;
    }

    /** Whether somebody wants to know since when the first messages wait. */
    boolean asks() {
        return asks;
    }

    /** What is known now. */
    QueueCounts counts() {
        long oldest = Long.MAX_VALUE;
        for (Backlog each : queue.backlogs().busy()) {
            oldest = Math.min(oldest, each.active().lines().oldestMillis());
        }
        return queue.limits()
                .counts(oldest == Long.MAX_VALUE ? -1 : oldest, queue.consumers(), queue.intake());
    }

    /** Tells {@code then} all, once everything was looked at that is visible by now. */
    void take(Consumer<QueueCounts> then) {
        queue.upToDate(() -> take(then, MAX_LOOKS));
    }

    private void take(Consumer<QueueCounts> then, int looks) {
        QueueCounts counts = counts();
        asks = looks > 0 && lacksAge(counts);
        if (asks) {
            queue.dispatcher().goOn();
            queue.lane().later(() -> take(then, looks - 1), LOOK_NANOS);
        } else {
            then.accept(counts);
        }
    }

    private boolean lacksAge(QueueCounts counts) {
        return counts.ready() > 0 && counts.oldestMillis() < 0 && !queue.ended();
    }

    /** Has {@link #oldestMillis} tell the truth, now or at the next look. */
    void look() {
        QueueCounts counts = counts();
        oldestMillis = counts.oldestMillis();
        if (lacksAge(counts)) {
            asks = true;
            queue.dispatcher().goOn();
        }
    }

    /** Since when its oldest message waits, as of the last {@link #look}; -1: none. Any thread. */
    long oldestMillis() {
        return oldestMillis;
    }
}
