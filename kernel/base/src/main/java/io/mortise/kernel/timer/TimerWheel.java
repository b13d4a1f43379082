// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.timer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * A hierarchical timing wheel, in which each slot spans a full rotation of the wheel below. The
 * cost of adding, cancelling and expiring a timer does not depend on the number of timers, and a
 * timer is a row in a set of arrays rather than an object. It is not thread-safe and has no clock;
 * see {@link TimerService}.
 *
 * <p>There may be millions of delayed messages, consumer deadlines, wills and session expiries, and
 * most timers are cancelled before they expire. Each serial executor (a queue's lane, the sessions)
 * has its own wheel, because one wheel for the node would need a lock for every message with a
 * deadline. Timers are not persisted: their deadlines are durable in the state of the queue or
 * session, and are added again at startup.
 *
 * @param <T> the type of the object attached to a timer
 */
public final class TimerWheel<T> {
    /** Denotes no timer. It is lower than every handle that {@link #add} returns. */
    public static final int NONE = -1;

    /** The resolution. Timers fire up to this many milliseconds late, and never early. */
    public static final int TICK_MILLIS = 4;

    private static final int TICK_BITS = 2;
    private static final int SLOT_BITS = 8;
    private static final int SLOTS = 1 << SLOT_BITS;
    private static final int WORDS = SLOTS / Long.SIZE;

    /** The number of wheels. The top wheel rotates once in 139 years. */
    private static final int WHEELS = 5;

    /** If the clock goes back by at most this many ticks, the wheel waits for it to catch up. */
    private static final long FEW_TICKS = 1000 >> TICK_BITS;

    private static final long FARTHEST = (1L << WHEELS * SLOT_BITS) - 1;

    /** The callback for expired timers. */
    @FunctionalInterface
    public interface Visitor<T> {
        /**
         * Called after the expired timer has been removed. It may add and remove other timers.
         *
         * @param number the number with which the timer was added
         */
        void due(T what, long number);
    }

    /** The first timer of each slot, by wheel. A wheel's array is allocated on first use. */
    private final int[] @Nullable [] heads = new int[WHEELS] @Nullable [];

    /** A bitmap of the non-empty slots. */
    private final long[] taken = new long[WHEELS * WORDS];

    private final List<@Nullable Rows> rows = new ArrayList<>(1);

    /** The indexes of {@code rows} at which a block is allocated. */
    private final BitSet made = new BitSet();

    /** The indexes of the blocks that have a free row. */
    private final BitSet room = new BitSet();

    private long tick;
    private int size;

    /** A block of timers, stored in parallel arrays. */
    private static final class Rows {
        static final int BITS = 8;
        static final int COUNT = 1 << BITS;

        final long[] atMillis = new long[COUNT];
        final long[] numbers = new long[COUNT];
        final @Nullable Object[] whats = new @Nullable Object[COUNT];

        /** The next timer in the same slot, or the next row in the free list. */
        final int[] next = new int[COUNT];

        /** The previous timer in the slot. For a slot's first timer, -1 minus the slot index. */
        final int[] previous = new int[COUNT];

        int free;
        int used;

        Rows(int first) {
            for (int i = 0; i < COUNT; i++) {
                next[i] = i + 1 < COUNT ? first + i + 1 : NONE;
            }
            free = first;
        }

        static long sizeBytes() {
            return (long) COUNT * (2 * Long.BYTES + Long.BYTES + 2 * Integer.BYTES);
        }
    }

    /**
     * Creates an empty wheel.
     *
     * @param nowMillis the current time
     */
    public TimerWheel(long nowMillis) {
        tick = nowMillis >> TICK_BITS;
    }

    /** Returns the number of pending timers. */
    public int size() {
        return size;
    }

    /** Returns the memory used by the wheel's arrays, assuming 8-byte references. */
    public long sizeBytes() {
        long bytes = (long) taken.length * Long.BYTES;
        for (int[] slots : heads) {
            bytes += slots == null ? 0 : SLOTS * Integer.BYTES;
        }
        for (Rows each : rows) {
            bytes += Long.BYTES + (each == null ? 0 : Rows.sizeBytes());
        }
        return bytes;
    }

    private Rows rows(int timer) {
        Rows of = rows.get(timer >> Rows.BITS);
        if (of == null) {
            throw new IllegalStateException("there is no timer " + timer);
        }
        return of;
    }

    private static int row(int timer) {
        return timer & Rows.COUNT - 1;
    }

    /**
     * Adds a timer. If its time has already passed, it expires at the next tick.
     *
     * @return a handle for {@link #remove}, valid until the timer expires or is removed
     */
    public int add(long atMillis, T what, long number) {
        int at = room.nextSetBit(0);
        if (at < 0) {
            at = made.nextClearBit(0);
            if (at == rows.size()) {
                rows.add(null);
            }
            rows.set(at, new Rows(at << Rows.BITS));
            made.set(at);
            room.set(at);
        }
        Rows of = rows(at << Rows.BITS);
        int timer = of.free;
        int row = row(timer);
        of.free = of.next[row];
        of.used++;
        if (of.free == NONE) {
            room.clear(at);
        }
        of.atMillis[row] = atMillis;
        of.numbers[row] = number;
        of.whats[row] = what;
        size++;
        place(timer, tick + 1);
        return timer;
    }

    /** Returns the deadline of a pending timer. */
    public long atMillis(int timer) {
        return rows(timer).atMillis[row(timer)];
    }

    /** Cancels a pending timer. */
    public void remove(int timer) {
        unlink(timer);
        free(timer);
    }

    private void free(int timer) {
        int at = timer >> Rows.BITS;
        Rows of = rows(timer);
        int row = row(timer);
        of.whats[row] = null;
        of.next[row] = of.free;
        of.free = timer;
        of.used--;
        size--;
        room.set(at);
        if (of.used == 0 && room.cardinality() > 1) {
            rows.set(at, null); // Free the empty block, since another has room.
            room.clear(at);
            made.clear(at);
        }
    }

    private void place(int timer, long earliest) {
        Rows of = rows(timer);
        int row = row(timer);
        long up = of.atMillis[row] + TICK_MILLIS - 1;
        long due = Math.max(earliest, (up < 0 ? of.atMillis[row] : up) >> TICK_BITS);
        long far = Math.min(due - tick, FARTHEST);
        int wheel = far == 0 ? 0 : (Long.SIZE - 1 - Long.numberOfLeadingZeros(far)) / SLOT_BITS;
        int slot = (int) (tick + far >> wheel * SLOT_BITS) & SLOTS - 1;
        int[] slots = heads[wheel];
        if (slots == null) {
            slots = new int[SLOTS];
            Arrays.fill(slots, NONE);
            heads[wheel] = slots;
        }
        int next = slots[slot];
        of.next[row] = next;
        of.previous[row] = -1 - (wheel << SLOT_BITS | slot);
        if (next != NONE) {
            rows(next).previous[row(next)] = timer;
        }
        slots[slot] = timer;
        taken[wheel * WORDS + slot / Long.SIZE] |= 1L << slot;
    }

    private void unlink(int timer) {
        Rows of = rows(timer);
        int next = of.next[row(timer)];
        int previous = of.previous[row(timer)];
        if (next != NONE) {
            rows(next).previous[row(next)] = previous;
        }
        if (previous >= 0) {
            rows(previous).next[row(previous)] = next;
            return;
        }
        int wheel = -1 - previous >> SLOT_BITS;
        int slot = -1 - previous & SLOTS - 1;
        setHead(wheel, slot, next);
    }

    private int head(int wheel, int slot) {
        int[] slots = heads[wheel];
        return slots == null ? NONE : slots[slot];
    }

    private void setHead(int wheel, int slot, int timer) {
        int[] slots = heads[wheel];
        if (slots != null) {
            slots[slot] = timer;
        }
        if (timer == NONE) {
            taken[wheel * WORDS + slot / Long.SIZE] &= ~(1L << slot);
        }
    }

    /** Returns the distance from {@code slot} to the next non-empty slot, or 0 if there is none. */
    private int distance(int wheel, int slot) {
        for (int i = 0; i <= WORDS; i++) {
            int word = (slot + 1) / Long.SIZE + i & WORDS - 1;
            long bits = taken[wheel * WORDS + word];
            if (i == 0) {
                bits &= -1L << slot + 1;
            }
            if (bits != 0) {
                int found = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
                return (found - slot - 1 & SLOTS - 1) + 1;
            }
        }
        return 0;
    }

    /** Returns the next tick at which timers expire or move to a lower wheel. */
    private long nextTick() {
        long next = Long.MAX_VALUE;
        for (int wheel = 0; wheel < WHEELS && size > 0; wheel++) {
            long turned = tick >> wheel * SLOT_BITS;
            int distance = distance(wheel, (int) turned & SLOTS - 1);
            if (distance > 0) {
                next = Math.min(next, turned + distance << wheel * SLOT_BITS);
            }
        }
        return next;
    }

    /**
     * Returns when to call {@link #advance} next, or {@link Long#MAX_VALUE} if there is no timer.
     */
    public long nextMillis() {
        long next = nextTick();
        return next == Long.MAX_VALUE ? next : next << TICK_BITS;
    }

    /** Advances the wheel and calls {@code visitor} for expired timers. Time may go backwards. */
    public void advance(long nowMillis, Visitor<T> visitor) {
        long now = nowMillis >> TICK_BITS;
        if (now < tick - FEW_TICKS) {
            turnBack(now);
        }
        for (long next = nextTick(); next <= now; next = nextTick()) {
            tick = next;
            for (int wheel = WHEELS - 1; wheel > 0; wheel--) {
                if ((tick & (1L << wheel * SLOT_BITS) - 1) == 0) {
                    cascade(wheel, (int) (tick >> wheel * SLOT_BITS) & SLOTS - 1);
                }
            }
            expireSlot((int) tick & SLOTS - 1, visitor);
        }
        tick = Math.max(tick, now);
    }

    /** Moves the timers of a slot that has been reached to the lower wheels. */
    private void cascade(int wheel, int slot) {
        int timer = head(wheel, slot);
        setHead(wheel, slot, NONE);
        while (timer != NONE) {
            int next = rows(timer).next[row(timer)];
            place(timer, tick);
            timer = next;
        }
    }

    @SuppressWarnings("unchecked") // Only add() stores these objects.
    private void expireSlot(int slot, Visitor<T> visitor) {
        for (int timer = head(0, slot); timer != NONE; timer = head(0, slot)) {
            Rows of = rows(timer);
            T what = (T) of.whats[row(timer)];
            long number = of.numbers[row(timer)];
            remove(timer);
            visitor.due(what, number);
        }
    }

    private void turnBack(long to) {
        int all = NONE;
        for (int wheel = 0; wheel < WHEELS; wheel++) {
            for (int slot = 0; slot < SLOTS && heads[wheel] != null; slot++) {
                int timer = head(wheel, slot);
                setHead(wheel, slot, NONE);
                while (timer != NONE) {
                    int next = rows(timer).next[row(timer)];
                    rows(timer).next[row(timer)] = all;
                    all = timer;
                    timer = next;
                }
            }
        }
        tick = to;
        while (all != NONE) {
            int next = rows(all).next[row(all)];
            place(all, tick + 1);
            all = next;
        }
    }
}
