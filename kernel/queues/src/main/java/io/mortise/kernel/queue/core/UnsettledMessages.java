// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.timer.TimerWheel;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The unsettled messages of one consumer, by tag. Tags ascend and are found by binary search;
 * settled entries are compacted occasionally. Not thread-safe.
 */
final class UnsettledMessages {
    private static final int LEAST = 8;

    private long[] tags = {};
    private long[] offsets = {};

    /** The source of each message, or null for a settled entry. */
    private @Nullable MessageSource[] shelves = {};

    /** The timers of the acknowledgement deadlines. Allocated when the first is set. */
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

    /** Returns the index of a tag's entry, or -1. */
    int find(long tag) {
        int at = Arrays.binarySearch(tags, first, end, tag);
        return at >= 0 && shelves[at] != null ? at : -1;
    }

    /** Returns the index of the first entry at or after {@code from}, or -1. */
    int next(int from) {
        int at = Math.max(from, first);
        while (at < end && shelves[at] == null) {
            at++;
        }
        return at < end ? at : -1;
    }

    /** Returns an entry's timer, or {@link TimerWheel#NONE}. */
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

    /** Returns the index of the oldest entry, or -1. */
    int oldest() {
        while (first < end && shelves[first] == null) {
            first++;
        }
        return first < end ? first : -1;
    }

    /** Returns the index of the newest entry, or -1. */
    int youngest() {
        while (first < end && shelves[end - 1] == null) {
            end--;
        }
        return first < end ? end - 1 : -1;
    }

    /** Updates the location of a copied message, if this consumer has it. */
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

    /** Returns the source of an entry. */
    MessageSource source(int at) {
        MessageSource source = shelves[at];
        if (source == null) {
            throw new IllegalStateException("tag " + tags[at] + " is already settled");
        }
        return source;
    }

    /** Removes an entry and returns its source. */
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
