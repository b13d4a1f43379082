// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.locks.LockSupport;

/**
 * Lets a thread rest for a moment between turns of its work, where messages stream in: the next
 * turn then has many at once, which cost the system calls and wake-ups of one. Where those who send
 * them wait for answers, a rest only holds them up. Which of both it is shows in how many come
 * within a while, with rests and without. Used by one thread.
 *
 * <p>Publishers that send one small message after the other, without waiting, otherwise wake an
 * event loop for every few of them, and the system calls of a turn cost the same whatever it
 * brings. Network cards delay interrupts for the same reason. Longer rests of loops save nothing
 * more and let a client's send buffer run full. {@code SO_RCVLOWAT} is no help, since the operating
 * system cannot know that a client waits. There is no setting: nobody could tell which value is
 * right.
 */
public final class BatchingDelay implements Runnable {
    /**
     * It is looked at what comes in so many moments, every other one with rests. What streams in
     * comes in waves, so one look at each would be wrong too often.
     */
    private static final int MOMENTS = 8;

    /**
     * Far longer than the 10 ms after which a commit's messages are released. Work that follows
     * messages into the next moment makes the slower moments look as busy as the faster ones.
     */
    private static final long MOMENT_NANOS = 40_000_000;

    /** What was found holds for so long; twice as long each time that rests are in vain. */
    private static final long HOLDS_NANOS = 2_000_000_000;

    private static final int MOST_DOUBLINGS = 3;

    /**
     * Rests begin if as large a part of the messages comes with them. Sixteen senders that wait for
     * answers keep about 0.7, a stream all, and one look in five is off by more than 0.15.
     */
    private static final double SAME_TO_BEGIN = 0.9;

    /** They go on with less, so that a stream seldom loses them by chance. */
    private static final double SAME_TO_GO_ON = 0.8;

    /** They are worth something if as small a part of the turns is left. */
    private static final double FEWER = 0.7;

    /** Fewer messages may be all that their senders send before they wait. */
    private static final int FEW = 3;

    /** Fewer messages a second leave time for a turn each: a rest would only make them late. */
    private static final double DENSE_PER_NANO = 5_000 / 1e9;

    /** So many are worth a turn, after the shortest rest. */
    private static final int ENOUGH = 256;

    /** For every so many of the last turn a rest is longer by the shortest one. */
    private static final int MANY = 32;

    /** What came while it was looked at. */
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
    private int vain;

    // Since this moment began, or since it was decided.
    private long begunNanos;
    private long messages;
    private long turns;

    /**
     * @param leastNanos how long a rest is; the system may add some 50 µs
     * @param mostTimes how often as long it is where the most comes
     */
    public BatchingDelay(Clock clock, long leastNanos, int mostTimes) {
        this.clock = clock;
        this.leastNanos = leastNanos;
        this.mostTimes = mostTimes;
        this.begunNanos = clock.nanoTime();
    }

    /** Rests. */
    @Override
    public void run() {
        LockSupport.parkNanos(nanos());
    }

    /** How long the next rest is. */
    long nanos() {
        return times * leastNanos;
    }

    /**
     * A turn has ended.
     *
     * @param count messages that it had
     * @return whether to rest now
     */
    public boolean isWorth(int count) {
        messages += count;
        turns++;
        long now = clock.nanoTime();
        if (now - begunNanos >= (moment < MOMENTS ? MOMENT_NANOS : HOLDS_NANOS << vain)) {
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
        return without.messagesPerNano() >= DENSE_PER_NANO;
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
            double same = worth ? SAME_TO_GO_ON : SAME_TO_BEGIN;
            worth =
                    isDense()
                            && with.messagesPerNano() >= same * without.messagesPerNano()
                            && with.turnsPerNano() <= FEWER * without.turnsPerNano();
            vain = worth ? 0 : Math.min(vain + 1, MOST_DOUBLINGS);
        }
    }
}
