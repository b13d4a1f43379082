// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.read;

import java.util.Arrays;

/**
 * Remembers what the searches by timestamp have read of one extent, so that the next search can
 * skip it. Engines index timestamps only by extent. Committed batches are only ever removed, so a
 * mark stays an upper bound. Thread-safe.
 */
final class TimeMarks {
    /** The bytes of batches between two marks. */
    static final int INTERVAL_BYTES = 1 << 20;

    private static final int MAX_MARKS = 128;

    /** No batch from the start of the extent up to {@code offset} has a later timestamp. */
    record Mark(long offset, long maxTimestampMillis) {}

    private final int leaderEpoch;
    private final long baseOffset;
    private volatile Mark[] marks = {};

    TimeMarks(int leaderEpoch, long baseOffset) {
        this.leaderEpoch = leaderEpoch;
        this.baseOffset = baseOffset;
    }

    boolean isFor(int epoch, long base) {
        return leaderEpoch == epoch && baseOffset == base;
    }

    /** Returns the last mark before which all timestamps are below the given one. */
    Mark before(long timestampMillis) {
        var found = new Mark(baseOffset, Long.MIN_VALUE);
        for (Mark mark : marks) {
            if (mark.maxTimestampMillis < timestampMillis) {
                found = mark;
            }
        }
        return found;
    }

    /** Adds a mark, unless a later one is known. */
    synchronized void add(Mark mark) {
        int count = marks.length;
        if (count < MAX_MARKS && (count == 0 || marks[count - 1].offset < mark.offset)) {
            Mark[] more = Arrays.copyOf(marks, count + 1);
            more[count] = mark;
            marks = more;
        }
    }
}
