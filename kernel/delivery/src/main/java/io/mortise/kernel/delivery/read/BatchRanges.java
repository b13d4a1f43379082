// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.read;

import java.util.Arrays;

/**
 * The offset ranges that contain the batches of one open transaction. A reader that rewinds to
 * deliver the transaction uses them to skip the batches of other producers. When there are too many
 * ranges, the closest are merged, and the batches between them are read unnecessarily. Not
 * thread-safe.
 */
public final class BatchRanges {
    /** The maximum number of ranges. Each takes 16 bytes. */
    public static final int MOST = 4096;

    private long[] starts = new long[2];
    private long[] ends = new long[2];
    private int count;

    /** Adds a batch after all known batches. An earlier batch is ignored as already known. */
    public void add(long start, long end) {
        if (count > 0 && start <= ends[count - 1]) {
            ends[count - 1] = Math.max(ends[count - 1], end);
            return;
        }
        if (count == MOST) {
            joinClosest();
        } else if (count == starts.length) {
            starts = Arrays.copyOf(starts, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }
        starts[count] = start;
        ends[count] = end;
        count++;
    }

    /** Merges ranges by closing the smaller half of the gaps between them. */
    private void joinClosest() {
        long[] gaps = new long[count - 1];
        Arrays.setAll(gaps, i -> starts[i + 1] - ends[i]);
        Arrays.sort(gaps);
        long median = gaps[gaps.length / 2];
        int toJoin = count / 2;
        int last = 0;
        for (int i = 1; i < count; i++) {
            if (toJoin > 0 && starts[i] - ends[last] <= median) {
                toJoin--;
            } else {
                starts[++last] = starts[i];
            }
            ends[last] = ends[i];
        }
        count = last + 1;
    }

    /**
     * Returns the first offset at or after {@code from} that is in a range, or {@link
     * Long#MAX_VALUE} if there is none.
     */
    public long next(long from) {
        int found = Arrays.binarySearch(ends, 0, count, from + 1);
        int range = found < 0 ? -found - 1 : found;
        return range == count ? Long.MAX_VALUE : Math.max(from, starts[range]);
    }
}
