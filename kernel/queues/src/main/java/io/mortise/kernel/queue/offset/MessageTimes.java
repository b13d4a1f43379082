// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.offset;

import io.mortise.kernel.timer.TimerService;
import io.netty.buffer.ByteBuf;

/**
 * Timers for messages of one partition, at most one per message. Confined to the queue's executor
 * ({@code QueueExecutor}).
 */
public final class MessageTimes implements Timed {
    /** The delay before a callback that returned false is retried. */
    private static final long AGAIN_MILLIS = 1_000;

    /** The callback for expired timers. */
    public interface Reached {
        /**
         * Called when a message's timer expires.
         *
         * @return false to be called again after a short delay
         */
        boolean reached(long offset);
    }

    private final TimerService<Timed> alarms;
    private final Reached reached;

    /** The timer handles, by offset. */
    private final OffsetTable timers = new OffsetTable();

    public MessageTimes(TimerService<Timed> alarms, Reached reached) {
        this.alarms = alarms;
        this.reached = reached;
    }

    public int size() {
        return timers.size();
    }

    public boolean contains(long offset) {
        return timers.get(offset) != OffsetTable.NONE;
    }

    /** Returns the expiry time of a message's timer, which must exist. */
    public long atMillis(long offset) {
        return alarms.atMillis((int) timers.get(offset));
    }

    /** Starts a timer for a message that does not have one. */
    public void add(long offset, long atMillis) {
        timers.put(offset, alarms.add(atMillis, this, offset));
    }

    @Override
    public void due(long offset) {
        timers.remove(offset);
        if (!reached.reached(offset)) {
            add(offset, alarms.nowMillis() + AGAIN_MILLIS);
        }
    }

    /** Returns the first offset at or after {@code from} that has a timer, or -1. */
    public long next(long from) {
        return timers.next(from);
    }

    /** Moves a message's timer, if any, to offset {@code there} of {@code to}. */
    public void move(long offset, MessageTimes to, long there) {
        long timer = timers.get(offset);
        if (timer != OffsetTable.NONE) {
            long atMillis = alarms.atMillis((int) timer);
            remove(offset);
            to.add(there, atMillis);
        }
    }

    /** Cancels a message's timer, if any. */
    public void remove(long offset) {
        long timer = timers.remove(offset);
        if (timer != OffsetTable.NONE) {
            alarms.remove((int) timer);
        }
    }

    /** Cancels all timers. */
    public void clear() {
        timers.each((offset, timer) -> alarms.remove((int) timer));
        timers.clear();
    }

    /** Visits the offsets that have a timer. */
    public void each(Offsets.Visitor visitor) {
        timers.each((offset, timer) -> visitor.offset(offset));
    }

    /** Returns the estimated heap usage in bytes. */
    public long sizeBytes() {
        return timers.sizeBytes();
    }

    /** Writes each offset with its expiry time, in the format of {@link OffsetTable#read}. */
    public void write(ByteBuf out) {
        timers.write(out, timer -> alarms.atMillis((int) timer));
    }
}
