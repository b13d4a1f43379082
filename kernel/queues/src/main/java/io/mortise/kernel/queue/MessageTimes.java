// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.timer.TimerService;
import io.netty.buffer.ByteBuf;

/** Times that some messages of one partition wait for, one for each. Used on the lane. */
final class MessageTimes implements Timed {
    /** What is not finished when its time comes is looked at again so much later. */
    private static final long AGAIN_MILLIS = 1_000;

    /** Is told. */
    interface Reached {
        /**
         * A message's time has come.
         *
         * @return false to be told again a little later
         */
        boolean reached(long offset);
    }

    private final TimerService<Timed> alarms;
    private final Reached reached;

    /** The timer of each. */
    private final OffsetTable timers = new OffsetTable();

    MessageTimes(TimerService<Timed> alarms, Reached reached) {
        this.alarms = alarms;
        this.reached = reached;
    }

    int size() {
        return timers.size();
    }

    boolean contains(long offset) {
        return timers.get(offset) != OffsetTable.NONE;
    }

    /** Returns the time for which a contained message waits. */
    long atMillis(long offset) {
        return alarms.atMillis((int) timers.get(offset));
    }

    /** Has a message wait, which does not yet. */
    void add(long offset, long atMillis) {
        timers.put(offset, alarms.add(atMillis, this, offset));
    }

    @Override
    public void due(long offset) {
        timers.remove(offset);
        if (!reached.reached(offset)) {
            add(offset, alarms.nowMillis() + AGAIN_MILLIS);
        }
    }

    /** The first message at or past {@code from} that waits, or -1. */
    long next(long from) {
        return timers.next(from);
    }

    /** A message that may wait lies elsewhere now. */
    void move(long offset, MessageTimes to, long there) {
        long timer = timers.get(offset);
        if (timer != OffsetTable.NONE) {
            long atMillis = alarms.atMillis((int) timer);
            remove(offset);
            to.add(there, atMillis);
        }
    }

    /** It waits no more. */
    void remove(long offset) {
        long timer = timers.remove(offset);
        if (timer != OffsetTable.NONE) {
            alarms.remove((int) timer);
        }
    }

    /** Nothing waits any more. */
    void clear() {
        timers.each((offset, timer) -> alarms.remove((int) timer));
        timers.clear();
    }

    /** Shows the offsets that wait. */
    void each(Offsets.Visitor visitor) {
        timers.each((offset, timer) -> visitor.offset(offset));
    }

    /** What it takes in memory, about. */
    long sizeBytes() {
        return timers.sizeBytes();
    }

    /** Writes each with its time, for {@link OffsetTable#read}. */
    void write(ByteBuf out) {
        timers.write(out, timer -> alarms.atMillis((int) timer));
    }
}
