// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside.postgres;

import io.mortise.spi.storage.LogExtent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The offsets and extents of a log, in memory so that they never wait for the database.
 * Thread-safe.
 */
final class LogOutline {
    /** The batches of each extent that has any, by the offset at which it was begun. */
    private final TreeMap<Long, LogExtent> extents = new TreeMap<>();

    private long startOffset;
    private long endOffset;

    synchronized void reset(long start, long minEnd, List<LogExtent> stored) {
        extents.clear();
        stored.forEach(it -> extents.put(it.baseOffset(), it));
        startOffset = start;
        endOffset = stored.isEmpty() ? minEnd : Math.max(minEnd, stored.getLast().endOffset());
    }

    synchronized long startOffset() {
        return startOffset;
    }

    synchronized long endOffset() {
        return endOffset;
    }

    /** Returns the extent for a batch that is appended. */
    synchronized long extentAtEnd(int extentBytes) {
        boolean hasRoom =
                !extents.isEmpty() && extents.lastEntry().getValue().sizeBytes() < extentBytes;
        return hasRoom ? extents.lastKey() : endOffset;
    }

    /** Returns the extent for a batch that replaces others. */
    synchronized long extentAt(long offset, long otherwise) {
        Long extent = extents.floorKey(offset);
        return extent == null ? otherwise : extent;
    }

    synchronized void appended(long extent, Batch batch) {
        LogExtent before = extents.getOrDefault(extent, new LogExtent(extent, extent, 0, -1));
        endOffset = batch.endOffset();
        extents.put(
                extent,
                new LogExtent(
                        extent,
                        endOffset,
                        before.sizeBytes() + batch.bytes().remaining(),
                        Math.max(before.maxTimestampMillis(), batch.maxTimestamp())));
    }

    /** Returns extents that cover the log without gaps, and divide no batch. */
    synchronized List<LogExtent> extents() {
        if (extents.isEmpty()) {
            return List.of(new LogExtent(startOffset, endOffset, 0, -1));
        }
        List<LogExtent> all = new ArrayList<>();
        long base = Math.min(startOffset, extents.firstKey());
        for (LogExtent extent : extents.values()) {
            Long next = extents.higherKey(extent.baseOffset());
            long end = next == null ? endOffset : Math.max(next, extent.endOffset());
            all.add(new LogExtent(base, end, extent.sizeBytes(), extent.maxTimestampMillis()));
            base = end;
        }
        return all;
    }
}
