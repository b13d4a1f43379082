// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.locks.LockSupport;

/**
 * Pauses a thread briefly between turns of its loop while messages stream in, so that the next turn
 * handles many messages with the system calls and wake-ups of one. If the senders wait for
 * responses, a pause only delays them. The class distinguishes the two cases by measuring the
 * message rate with and without pauses. Used by a single thread.
 *
 * <p>Without pauses, publishers that pipeline small messages wake an event loop for every few
 * messages, and the system calls of a turn cost the same however many it handles. Network cards
 * coalesce interrupts for the same reason. Longer pauses of event loops save nothing more and let a
 * client's send buffer fill up. {@code SO_RCVLOWAT} does not help, because the operating system
 * cannot know that a client is waiting. There is no setting, because an operator could not
 * determine the right value.
 */
public final class BatchingDelay implements Runnable {
    /**
     * The number of intervals in a measurement, every second one with pauses. Streams arrive in
     * bursts, so one interval of each kind would too often give the wrong result.
     */
    private static final int MOMENTS = 8;

    /**
     * The length of a measurement interval. It is far longer than the 10 ms after which a commit's
     * messages are released, because work that spills into the next interval makes slow intervals
     * look as busy as fast ones.
     */
    private static final long MOMENT_NANOS = 40_000_000;

    /** How long a decision is kept. Doubles each time that pauses prove useless. */
    private static final long HOLDS_NANOS = 2_000_000_000;

    private static final int MAX_DOUBLINGS = 3;

    /**
     * The minimum ratio of the message rates with and without pauses for enabling pauses. Sixteen
     * senders that wait for responses reach about 0.7 and a stream reaches 1. One measurement in
     * five is off by more than 0.15.
     */
    private static final double MIN_RATE_RATIO_TO_START = 0.9;

    /** The lower ratio for keeping pauses enabled, so that noise rarely disables them. */
    private static final double MIN_RATE_RATIO_TO_CONTINUE = 0.8;

    /** Pauses are useful only if they reduce the rate of turns to this fraction or less. */
    private static final double FEWER = 0.7;

    /** No pause follows a turn with fewer messages, because their senders may now be waiting. */
    private static final int FEW = 3;

    /**
     * Below this message rate each message can have its own turn, and a pause only adds latency.
     */
    private static final int DENSE_PER_SECOND = 5_000;

    /** No pause follows a turn with this many messages times the maximum pause multiplier. */
    private static final int ENOUGH = 256;

    /** The pause grows by the minimum pause for every this many messages in the last turn. */
    private static final int MANY = 32;

    /** The totals of the measurement intervals of one kind: with or without pauses. */
    private static final class Seen {
        private long messages;
        private long turns;
        private long nanos;

        double messagesPerNano() {
            return (double) messages / nanos;
        }

        double turnsPerNano() {
            return (double) turns / nanos;
        }
    }

    private final Clock clock;
    private final long leastNanos;
    private final int mostTimes;
    private int times = 1;
    private Seen without = new Seen();
    private Seen with = new Seen();
    private int moment;
    private boolean worth;
    private int failedProbes;

    // Counted since the current interval began, or since the last decision.
    private long begunNanos;
    private long messages;
    private long turns;

    /**
     * Creates a delay that starts by measuring.
     *
     * @param leastNanos the minimum pause, to which the system may add about 50 µs
     * @param mostTimes the maximum pause, as a multiple of the minimum
     */
    public BatchingDelay(Clock clock, long leastNanos, int mostTimes) {
        this.clock = clock;
        this.leastNanos = leastNanos;
        this.mostTimes = mostTimes;
        this.begunNanos = clock.nanoTime();
    }

    /** Pauses the calling thread. */
    @Override
    public void run() {
        LockSupport.parkNanos(nanos());
    }

    /** Returns the length of the next pause. */
    long nanos() {
        return times * leastNanos;
    }

    /**
     * Records the end of a turn.
     *
     * @param count the number of messages that the turn handled
     * @return true if the thread should pause now
     */
    public boolean shouldPause(int count) {
        messages += count;
        turns++;
        long now = clock.nanoTime();
        if (now - begunNanos >= (moment < MOMENTS ? MOMENT_NANOS : HOLDS_NANOS << failedProbes)) {
            end(now - begunNanos);
            begunNanos = now;
            messages = 0;
            turns = 0;
        }
        boolean rests = moment < MOMENTS ? moment % 2 == 1 && isDense() : worth;
        times = Math.clamp(count / MANY, 1, mostTimes);
        return rests && count >= FEW && count < ENOUGH * mostTimes;
    }

    private boolean isDense() {
        return without.messagesPerNano() >= DENSE_PER_SECOND / 1e9;
    }

    private void end(long elapsedNanos) {
        if (moment == MOMENTS) {
            moment = 0;
            without = new Seen();
            with = new Seen();
            return;
        }
        Seen seen = moment % 2 == 1 ? with : without;
        seen.messages += messages;
        seen.turns += turns;
        seen.nanos += elapsedNanos;
        moment++;
        if (moment == MOMENTS) {
            double same = worth ? MIN_RATE_RATIO_TO_CONTINUE : MIN_RATE_RATIO_TO_START;
            worth =
                    isDense()
                            && with.messagesPerNano() >= same * without.messagesPerNano()
                            && with.turnsPerNano() <= FEWER * without.turnsPerNano();
            failedProbes = worth ? 0 : Math.min(failedProbes + 1, MAX_DOUBLINGS);
        }
    }
}
