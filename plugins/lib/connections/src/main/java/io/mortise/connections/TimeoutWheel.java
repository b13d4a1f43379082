// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * A timing wheel for the deadlines of one event loop's connections. It uses coarse buckets, and
 * needs two references per connection instead of a timer. It also serves as the list of the loop's
 * connections. Used on that event loop.
 */
public final class TimeoutWheel {
    /** The deadline of an entry that never expires. */
    public static final int NEVER = 0;

    private static final int BUCKETS = 256;

    private final Entry[] buckets = new Entry[BUCKETS];
    private final Entry undue = new Sentinel();
    private int now = 1;
    private int size;

    TimeoutWheel() {
        for (int i = 0; i < BUCKETS; i++) {
            buckets[i] = new Sentinel();
        }
    }

    /** Returns the current tick, counted from 1. */
    public int now() {
        return now;
    }

    boolean isEmpty() {
        return size == 0;
    }

    void add(Entry entry) {
        size++;
        entry.linkBefore(undue);
    }

    /** Removes an entry, and returns true if it was in the wheel. */
    boolean remove(Entry entry) {
        if (entry.next == null) {
            return false;
        }
        size--;
        entry.unlink();
        return true;
    }

    /**
     * Sets or replaces an entry's deadline, which is a tick on the scale of {@link #now}, or {@link
     * #NEVER}.
     */
    public void schedule(Entry entry, int deadline) {
        if (entry.next == null) {
            return;
        }
        entry.unlink();
        entry.deadline = deadline;
        entry.linkBefore(deadline == NEVER ? undue : buckets[deadline & BUCKETS - 1]);
    }

    /** Advances by one tick and notifies the entries that are due. */
    void tick() {
        now++;
        Entry bucket = buckets[now & BUCKETS - 1];
        Entry entry = bucket.next;
        while (entry != null && !(entry instanceof Sentinel)) {
            Entry next = entry.next;
            if (entry.deadline - now <= 0) {
                schedule(entry, entry.due(now));
            }
            entry = next;
        }
    }

    /**
     * Calls {@code action} for every entry. The action may remove or reschedule the entry that it
     * receives.
     */
    void forEach(Consumer<Entry> action) {
        forEach(undue, action);
        for (Entry bucket : buckets) {
            forEach(bucket, action);
        }
    }

    private static void forEach(Entry bucket, Consumer<Entry> action) {
        Entry entry = bucket.next;
        while (entry != null && !(entry instanceof Sentinel)) {
            Entry next = entry.next;
            action.accept(entry);
            entry = next;
        }
    }

    /** An element of the wheel, which may have a deadline. */
    public abstract static class Entry {
        private @Nullable Entry previous;
        private @Nullable Entry next;
        private int deadline;

        /**
         * Called when the deadline is reached.
         *
         * @return the next deadline, which must be later than {@code now}, or {@link #NEVER}
         */
        protected abstract int due(int now);

        private void linkBefore(Entry bucket) {
            Entry last = bucket.previous == null ? bucket : bucket.previous;
            previous = last;
            next = bucket;
            last.next = this;
            bucket.previous = this;
        }

        private void unlink() {
            if (previous != null && next != null) {
                previous.next = next;
                next.previous = previous;
            }
            previous = null;
            next = null;
        }
    }

    private static final class Sentinel extends Entry {
        Sentinel() {
            super.previous = this;
            super.next = this;
        }

        @Override
        protected int due(int now) {
            return NEVER;
        }
    }
}
