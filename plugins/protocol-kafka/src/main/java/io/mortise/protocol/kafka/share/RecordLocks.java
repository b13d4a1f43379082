// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import java.util.Arrays;

/**
 * The offsets and delivery tags of the records that a member holds in one partition, sorted by
 * offset.
 */
final class RecordLocks {
    /** Marks a released entry. No delivery has this tag. */
    private static final long RELEASED = -1;

    private static final int FEW = 16;

    private long[] offsets = {};
    private long[] tags = {};
    private int size;

    int size() {
        return size;
    }

    /** Adds a record, which must not be present yet. */
    void add(long offset, long tag) {
        if (size == offsets.length) {
            offsets = Arrays.copyOf(offsets, Math.max(FEW, 2 * size));
            tags = Arrays.copyOf(tags, offsets.length);
        }
        int at = size;
        for (; at > 0 && offsets[at - 1] > offset; at--) {
            offsets[at] = offsets[at - 1];
            tags[at] = tags[at - 1];
        }
        offsets[at] = offset;
        tags[at] = tag;
        size++;
    }

    /**
     * Returns the index of {@code first} if all offsets up to and including {@code last} are
     * present, otherwise -1.
     */
    int find(long first, long last) {
        int from = Arrays.binarySearch(offsets, 0, size, first);
        boolean whole =
                from >= 0
                        && last - first < size - from
                        && offsets[from + (int) (last - first)] == last;
        return whole ? from : -1;
    }

    long tag(int at) {
        return tags[at];
    }

    /** Marks an entry for removal by {@link #sweep}. Indexes do not change until then. */
    void release(int at) {
        tags[at] = RELEASED;
    }

    /** Removes the released entries. */
    void sweep() {
        int kept = 0;
        for (int at = 0; at < size; at++) {
            if (tags[at] != RELEASED) {
                offsets[kept] = offsets[at];
                tags[kept++] = tags[at];
            }
        }
        size = kept;
    }

    /** Removes the record with this tag, and returns true if it was present. */
    boolean remove(long tag) {
        for (int at = 0; at < size; at++) {
            if (tags[at] == tag) {
                size--;
                System.arraycopy(offsets, at + 1, offsets, at, size - at);
                System.arraycopy(tags, at + 1, tags, at, size - at);
                return true;
            }
        }
        return false;
    }
}
