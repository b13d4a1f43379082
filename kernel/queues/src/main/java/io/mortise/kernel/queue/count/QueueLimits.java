// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.count;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.queue.QueueSpec;

/**
 * Counts a queue's messages and checks them against its limits. Confined to the queue's executor
 * ({@code QueueExecutor}). Only {@link #accepts} may be called from other threads.
 */
public final class QueueLimits {
    /** Above this state size, messages are delivered one at a time until the state shrinks. */
    private static final long MAX_STATE_BYTES = 32 << 20;

    private static final int RUNS_PER_LOOK = 64;

    private final QueueCounters counters;
    private final int defaultPriority;
    private QueueOptions options;
    private long ready;
    private long readyBytes;
    private long delayed;
    private long inFlight;
    private long dead;
    private long arrivals;
    private long stateBytes;
    private int runs;

    /** The latest time to which the start of a message's time to live was postponed. */
    private long latestStartMillis;

    private volatile boolean accepts = true;

    public QueueLimits(QueueSpec spec, QueueCounters counters) {
        this.options = spec.options();
        this.defaultPriority = spec.defaultPriority();
        this.counters = counters;
        judge();
    }

    public void change(QueueOptions to) {
        options = to;
        judge();
    }

    /**
     * Returns true if the queue has a length limit, which requires each message's size and arrival
     * order.
     */
    public boolean limited() {
        return options.maxMessages() >= 0 || options.maxBytes() >= 0;
    }

    /** Returns the priority with which the queue delivers a message. */
    public int priorityOf(RecordView record) {
        return Math.min(record.priority(defaultPriority), options.maxPriority());
    }

    /** Returns a number that orders a new message among all others: its stamp, if it has one. */
    public long arrival(long stamp) {
        long arrival = stamp > 0 ? stamp : arrivals + 1;
        arrived(arrival);
        return arrival;
    }

    /** Raises the highest arrival number seen to at least {@code until}. */
    public void arrived(long until) {
        arrivals = Math.max(arrivals, until);
    }

    public long latestStartMillis() {
        return latestStartMillis;
    }

    public void setLatestStartMillis(long millis) {
        latestStartMillis = millis;
    }

    /** Ends a dispatch run, and returns true if the per-message state is due to be measured. */
    public boolean endRun() {
        return ++runs % RUNS_PER_LOOK == 0 || stateBytes > MAX_STATE_BYTES;
    }

    /** Sets the heap size of the queue's per-message state. */
    public void measured(long bytes) {
        stateBytes = bytes;
    }

    /** Returns true if the limit of in-flight messages is reached. */
    public boolean saturated() {
        return options.maxInFlight() >= 0 && inFlight >= options.maxInFlight();
    }

    /**
     * Returns true if delivery must pause, because the in-flight limit is reached or more
     * acknowledgement gaps would make the state too large to store.
     */
    public boolean full() {
        return saturated() || stateBytes > MAX_STATE_BYTES && inFlight > 0;
    }

    /** Adjusts the number and size of ready messages. */
    public void ready(long more, long bytes) {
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

    /** Returns true if the oldest message must be dropped to meet the length limit. */
    public boolean overflows() {
        return limited() && ready > 0 && options.overflow() == Overflow.DROP_HEAD && reaches(1);
    }

    /** Returns true if the queue accepts new messages. Thread-safe. */
    public boolean accepts() {
        return accepts;
    }

    /** Adjusts the number of delayed messages. */
    public void delayed(long more) {
        delayed += more;
        counters.delayed(more);
    }

    /** Adjusts the number of in-flight messages. */
    public void inFlight(long more) {
        inFlight += more;
        counters.inFlight(more);
    }

    /** Adjusts the number of kept dead letters. */
    public void dead(long more) {
        dead += more;
        counters.dead(more);
    }

    public long ready() {
        return ready;
    }

    public long inFlight() {
        return inFlight;
    }

    public QueueCounts counts(long oldestMillis, int consumers, ArrivalStats intake) {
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

    /** Returns the number of ready, delayed and unacknowledged messages. */
    public long backlog() {
        return ready + delayed + inFlight;
    }
}
