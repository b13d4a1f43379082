// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

/** What {@link QueueModel} knows of one message. */
final class KnownMessage {
    final String address;

    /** Rises from one message to the next. */
    final int number;

    final String payload;

    /** Milliseconds since 1970; the log's own time may be a little later. */
    long publishedMillis;

    /** The latest time at which its time to live may have started, if that is known. */
    long deliverableMillis = Long.MAX_VALUE;

    /** 0: at once. */
    final long dueMillis;

    /** -1: for ever. */
    final long livesMillis;

    final int priority;

    /** Whether it has to be in the queue; null: either way is right. */
    @Nullable Boolean belongs;

    /** Who has it, dead or alive. */
    @Nullable ModelConsumer with;

    boolean done;

    /** Its end is known to be durable, or no crash came since. */
    boolean doneForGood;

    /** It came back too often, or nobody wanted it: it is dead, until a crash may undo that. */
    @Nullable DeathReason dead;

    boolean rejected;
    boolean givenBack;

    /** A consumer had it, alive. */
    boolean delivered;

    /** A consumer had it, dead or alive. */
    boolean seen;

    int returns;
    boolean crashed;

    KnownMessage(
            String address,
            int number,
            String payload,
            long publishedMillis,
            long dueMillis,
            long livesMillis,
            int priority) {
        this.address = address;
        this.number = number;
        this.payload = payload;
        this.publishedMillis = publishedMillis;
        this.dueMillis = dueMillis;
        this.livesMillis = livesMillis;
        this.priority = priority;
    }

    /** Returns the value of the header {@code digit}, or 0 if there is none. */
    int digit() {
        return address.contains("batch") ? 0 : number % 5;
    }

    /** Whether it is in the queue for sure, dead or alive. */
    boolean held() {
        return belongs != null && belongs && !done;
    }

    /** Whether a message that was published then may have waited for too long. */
    boolean mayExpire(long publishedAt, long ttlMillis, long latestMillis) {
        long start = Math.max(publishedAt, dueMillis);
        return livesMillis >= 0 && start + livesMillis <= latestMillis
                || ttlMillis >= 0 && start + ttlMillis <= latestMillis;
    }

    /** Records that the queue was able to deliver it by the given time. */
    void deliverableBy(long millis) {
        deliverableMillis = Math.min(deliverableMillis, millis);
    }

    /** Whether it is too late to deliver it. */
    boolean over(long ttlMillis, long nowMillis) {
        // A message may get 100 ms for a dispatch run.
        return deliverableMillis != Long.MAX_VALUE
                && mayExpire(deliverableMillis, ttlMillis, nowMillis - 150);
    }

    @Override
    public String toString() {
        return payload
                + " ("
                + address
                + ", published "
                + publishedMillis
                + ", due "
                + dueMillis
                + ", lives "
                + livesMillis
                + ", priority "
                + priority
                + ", returns "
                + returns
                + ", dead "
                + dead
                + ", crashed "
                + crashed
                + ")";
    }

    void crash() {
        with = null;
        dead = null;
        crashed = true;
        if (done && !doneForGood) {
            done = false;
            belongs = null; // the log may have it, or not
        }
    }
}
