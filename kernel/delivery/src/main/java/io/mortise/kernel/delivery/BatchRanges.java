// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import java.util.Arrays;

/**
 * The ranges of offsets in which the batches of one open transaction lie, so that a reader who goes
 * back for them need not read what others wrote in between. Bounded: where there are too many, the
 * closest are joined, and what lies between these is read in vain. One thread at a time.
 */
final class BatchRanges {
    /** They take 16 bytes each. */
    static final int MOST = 4096;

    private long[] starts = new long[2];
    private long[] ends = new long[2];
    private int count;

    /** Adds a batch behind all others; one that is not behind them is known already. */
    void add(long start, long end) {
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

    /** Closes the smaller half of the gaps. */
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

    /** The first offset in a range, at or past {@code from}; {@link Long#MAX_VALUE}: none. */
    long next(long from) {
        int found = Arrays.binarySearch(ends, 0, count, from + 1);
        int range = found < 0 ? -found - 1 : found;
        return range == count ? Long.MAX_VALUE : Math.max(from, starts[range]);
    }
}
