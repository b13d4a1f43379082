// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.timer.TimerWheel;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The messages that one consumer has and did not settle, by tag. Tags rise, so they are found by
 * halving; what is settled gives way now and then. Not thread-safe.
 */
final class UnsettledMessages {
    private static final int LEAST = 8;

    private long[] tags = {};
    private long[] offsets = {};

    /** Null where it is settled. */
    private @Nullable MessageSource[] shelves = {};

    /** By when they are to be settled, where that is limited; made when one is. */
    private int @Nullable [] timers;

    private int first;
    private int end;
    private int size;

    int size() {
        return size;
    }

    /** Adds a message whose tag is above all others. */
    void add(long tag, MessageSource source, long offset) {
        if (end == tags.length) {
            makeRoom();
        }
        tags[end] = tag;
        offsets[end] = offset;
        shelves[end] = source;
        setTimer(end, TimerWheel.NONE);
        end++;
        size++;
    }

    private void makeRoom() {
        int length = 2 * size < tags.length ? tags.length : Math.max(LEAST, 2 * tags.length);
        long[] keptTags = new long[length];
        long[] keptOffsets = new long[length];
        @Nullable MessageSource[] keptShelves = new @Nullable MessageSource[length];
        int @Nullable [] keptTimers = timers == null ? null : new int[length];
        int kept = 0;
        for (int i = first; i < end; i++) {
            if (shelves[i] != null) {
                keptTags[kept] = tags[i];
                keptOffsets[kept] = offsets[i];
                if (keptTimers != null) {
                    keptTimers[kept] = timer(i);
                }
                keptShelves[kept++] = shelves[i];
            }
        }
        tags = keptTags;
        offsets = keptOffsets;
        shelves = keptShelves;
        timers = keptTimers;
        first = 0;
        end = kept;
    }

    /** Where a tag's entry is, or -1. */
    int find(long tag) {
        int at = Arrays.binarySearch(tags, first, end, tag);
        return at >= 0 && shelves[at] != null ? at : -1;
    }

    /** Where the first entry at or past a place is, or -1. */
    int next(int from) {
        int at = Math.max(from, first);
        while (at < end && shelves[at] == null) {
            at++;
        }
        return at < end ? at : -1;
    }

    /** An entry's timer, or {@link TimerWheel#NONE}. */
    int timer(int at) {
        return timers == null ? TimerWheel.NONE : timers[at];
    }

    void setTimer(int at, int timer) {
        if (timers == null && timer != TimerWheel.NONE) {
            timers = new int[tags.length];
            Arrays.fill(timers, TimerWheel.NONE);
        }
        if (timers != null) {
            timers[at] = timer;
        }
    }

    /** Where the oldest entry is, or -1. */
    int oldest() {
        while (first < end && shelves[first] == null) {
            first++;
        }
        return first < end ? first : -1;
    }

    /** Where the youngest entry is, or -1. */
    int youngest() {
        while (first < end && shelves[end - 1] == null) {
            end--;
        }
        return first < end ? end - 1 : -1;
    }

    /** A message that may be here lies elsewhere now. */
    void move(MessageSource from, long offset, MessageSource to, long there) {
        for (int i = first; i < end; i++) {
            if (offsets[i] == offset && from.equals(shelves[i])) {
                shelves[i] = to;
                offsets[i] = there;
                return;
            }
        }
    }

    long tag(int at) {
        return tags[at];
    }

    long offset(int at) {
        return offsets[at];
    }

    /** The entry's partition. */
    MessageSource source(int at) {
        MessageSource source = shelves[at];
        if (source == null) {
            throw new IllegalStateException("tag " + tags[at] + " is settled");
        }
        return source;
    }

    /** The same; it is settled. */
    MessageSource remove(int at) {
        MessageSource source = source(at);
        shelves[at] = null;
        size--;
        if (size == 0) {
            first = 0;
            end = 0;
        }
        return source;
    }
}
