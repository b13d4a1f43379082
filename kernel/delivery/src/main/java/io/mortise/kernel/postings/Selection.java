// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** Finds the offsets in one partition that one reader's filters may match. Not thread-safe. */
public final class Selection {
    private final Postings postings;
    private final Partition partition;
    private final Query[] queries;

    /** The next match of each query at or after {@link #asked}. */
    private final long[] found;

    private long asked = Long.MAX_VALUE;
    private @Nullable Block block;

    /** The offset from which no index information is available. */
    private long unknownFrom = Long.MAX_VALUE;

    Selection(Postings postings, Partition partition, Query[] queries) {
        this.postings = postings;
        this.partition = partition;
        this.queries = queries;
        this.found = new long[queries.length];
    }

    /** Discards cached results before a step, so that new and invalidated blocks take effect. */
    public void renew() {
        block = null;
        unknownFrom = Long.MAX_VALUE;
    }

    /** Returns true if {@code offset} is indexed. */
    public boolean knows(long offset) {
        return offset < unknownFrom && at(offset) != null;
    }

    /**
     * Finds the first offset from {@code from} to {@code end} (exclusive) that must be read,
     * because it may match or is not indexed.
     *
     * @return the offset, or {@code end} if there is none
     */
    public long next(long from, long end) {
        long offset = from;
        while (offset < end && offset < unknownFrom) {
            Block known = at(offset);
            if (known == null) {
                unknownFrom = offset;
                return offset;
            }
            long next = next(known, offset);
            if (next < known.end()) {
                return Math.min(next, end);
            }
            offset = next;
        }
        return Math.min(offset, end);
    }

    private long next(Block known, long offset) {
        if (offset < asked) {
            Arrays.fill(found, -1);
        }
        asked = offset;
        long least = known.end();
        for (int i = 0; i < found.length; i++) {
            if (found[i] < offset) {
                found[i] = known.next(queries[i], offset);
            }
            least = Math.min(least, found[i]);
        }
        return least;
    }

    private @Nullable Block at(long offset) {
        Block known = block;
        if (known == null || !known.covers(offset)) {
            known = postings.find(partition, offset);
            block = known;
            asked = Long.MAX_VALUE;
        }
        return known;
    }
}
