// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;

import java.util.Collection;

/** How many messages a queue has, against its limits. Used on the lane but for {@link #accepts}. */
final class QueueLimits {
    /** Beyond this, messages are handed out one by one until gaps close. */
    private static final long MAX_STATE_BYTES = 32 << 20;

    private static final int RUNS_PER_LOOK = 64;

    private final QueueCounters counters;
    private QueueOptions options;
    private long ready;
    private long readyBytes;
    private long delayed;
    private long inFlight;
    private long dead;
    private long arrivals;
    private long stateBytes;
    private int runs;
    private volatile boolean accepts = true;

    QueueLimits(QueueOptions options, QueueCounters counters) {
        this.options = options;
        this.counters = counters;
        judge();
    }

    void change(QueueOptions to) {
        options = to;
        judge();
    }

    /** Whether it has to be known which message is the oldest, and how large each is. */
    boolean limited() {
        return options.maxMessages() >= 0 || options.maxBytes() >= 0;
    }

    int maxPriority() {
        return options.maxPriority();
    }

    /** Returns a number that orders a new message among all others: its stamp, if it has one. */
    long arrival(long stamp) {
        long arrival = stamp > 0 ? stamp : arrivals + 1;
        arrived(arrival);
        return arrival;
    }

    /** An earlier process came so far. */
    void arrived(long until) {
        arrivals = Math.max(arrivals, until);
    }

    /** Looks now and then at what is remembered of messages. */
    void endRun(Collection<Backlog> backlogs) {
        if (++runs % RUNS_PER_LOOK == 0 || stateBytes > MAX_STATE_BYTES) {
            stateBytes = 0;
            for (Backlog each : backlogs) {
                stateBytes += each.active().sizeBytes();
            }
        }
    }

    /** Whether consumers have as many messages as they may. */
    boolean saturated() {
        return options.maxInFlight() >= 0 && inFlight >= options.maxInFlight();
    }

    /** That, or it could not be told what is acknowledged if many more gaps opened. */
    boolean full() {
        return saturated() || stateBytes > MAX_STATE_BYTES && inFlight > 0;
    }

    /** So many more messages wait. */
    void ready(long more, long bytes) {
        ready += more;
        readyBytes += bytes;
        counters.ready(more);
        if (limited()) {
            judge();
        }
    }

    private void judge() {
        accepts = options.overflow() == Overflow.DROP_HEAD || !reaches(0);
    }

    private boolean reaches(int beyond) {
        return options.maxMessages() >= 0 && ready >= options.maxMessages() + beyond
                || options.maxBytes() >= 0 && readyBytes >= options.maxBytes() + beyond;
    }

    /** Whether the oldest message has to go. */
    boolean overflows() {
        return limited() && ready > 0 && options.overflow() == Overflow.DROP_HEAD && reaches(1);
    }

    /** Whether a publisher may add a message. Any thread. */
    boolean accepts() {
        return accepts;
    }

    /** So many more are not due yet. */
    void delayed(long more) {
        delayed += more;
        counters.delayed(more);
    }

    /** So many more are with consumers. */
    void inFlight(long more) {
        inFlight += more;
        counters.inFlight(more);
    }

    /** So many more are dead and kept. */
    void dead(long more) {
        dead += more;
        counters.dead(more);
    }

    long ready() {
        return ready;
    }

    long inFlight() {
        return inFlight;
    }

    QueueCounts counts(long oldestMillis, int consumers, Intake intake) {
        long bytes = options.maxBytes() >= 0 ? readyBytes : -1;
        return new QueueCounts(
                ready,
                bytes,
                oldestMillis,
                delayed,
                inFlight,
                dead,
                consumers,
                intake.messages(),
                intake.meanBytes(),
                intake.newestMillis());
    }
}
