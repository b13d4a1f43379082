// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import java.util.Arrays;

/** The records of one partition that a member has: their tags, in order of offsets. */
final class RecordLocks {
    /** No delivery has this tag. */
    private static final long RELEASED = -1;

    private static final int FEW = 16;

    private long[] offsets = {};
    private long[] tags = {};
    private int size;

    int size() {
        return size;
    }

    /** Adds a record that it does not have. */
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

    /** Where a range begins if it has every offset of it, the last included; otherwise -1. */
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

    /** Marks one for {@link #sweep}; places stay as they are until then. */
    void release(int at) {
        tags[at] = RELEASED;
    }

    /** Removes what was released. */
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

    /** Removes the record of a tag; whether it had one. */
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
