// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import java.util.Arrays;

/**
 * Maps offsets to positions in an extent. It has one entry for each block of at least 8 KB, at the
 * batch boundary where the block starts. Guarded by the log's lock.
 */
final class SparseIndex {
    /**
     * The minimum block size. A block ends at the first batch boundary at or after this many bytes.
     */
    static final int BLOCK = 8 << 10;

    long[] offsets;
    int[] positions;
    int count;

    SparseIndex(int capacity) {
        offsets = new long[Math.max(2, capacity)];
        positions = new int[Math.max(2, capacity)];
    }

    /** Records an appended batch, which starts a new block if the last one is full. */
    void batch(long offset, int position) {
        if (begins(position)) {
            add(offset, position);
        }
    }

    /** Returns true if a batch that is appended at {@code position} starts a new block. */
    boolean begins(int position) {
        return count == 0 || position - positions[count - 1] >= BLOCK;
    }

    /** Starts a new block at {@code position}, even if the last one is not full. */
    void begin(long offset, int position) {
        if (count == 0 || positions[count - 1] < position) {
            add(offset, position);
        }
    }

    void add(long offset, int position) {
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, count * 2);
            positions = Arrays.copyOf(positions, count * 2);
        }
        offsets[count] = offset;
        positions[count++] = position;
    }

    /** Returns the index of the last entry at or below {@code offset}, or 0 if there is none. */
    int floor(long offset) {
        int found = Arrays.binarySearch(offsets, 0, count, offset);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    /** Returns the index of the last entry at or below {@code position}, or 0 if there is none. */
    int floorPosition(int position) {
        int found = Arrays.binarySearch(positions, 0, count, position);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    /** Removes the entries at or after {@code position}. */
    void cut(int position) {
        while (count > 0 && positions[count - 1] >= position) {
            count--;
        }
    }
}
