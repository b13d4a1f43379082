// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.compaction;

import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.partition.settings.CompactionSettings;
import io.mortise.spi.storage.LogExtent;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The range that one compaction covers. Computing a plan does no I/O.
 *
 * @param dirtyFrom the first offset that has not been compacted; keys are collected from here
 * @param end the offset at which the compaction ends (exclusive)
 * @param dirtyRatio the fraction of the bytes below {@code end} that were appended since the last
 *     compaction
 */
public record CompactionPlan(long dirtyFrom, long end, double dirtyRatio) {
    /**
     * Plans the next compaction of a log.
     *
     * @param stableEnd records at or above this offset must not be compacted
     */
    static CompactionPlan of(
            List<LogExtent> extents,
            CompactionPoint point,
            CompactionSettings settings,
            long stableEnd,
            long nowMillis) {
        long end = Math.max(point.end(), oldEnough(extents, point, settings, stableEnd, nowMillis));
        long total = 0;
        long tail = 0;
        for (LogExtent extent : extents) {
            total += extent.sizeBytes();
            tail += bytesFrom(extent, end);
        }
        long clean = Math.min(point.bytes(), total);
        long dirty = end == point.end() ? 0 : Math.max(0, total - clean - tail);
        double ratio = dirty == 0 ? 0 : (double) dirty / (clean + dirty);
        return new CompactionPlan(point.end(), end, ratio);
    }

    /**
     * Returns this plan limited to offsets below {@code offset}, or null if the limit excludes the
     * whole dirty range.
     */
    @Nullable CompactionPlan upTo(long offset) {
        if (offset >= end) {
            return this;
        }
        return offset <= dirtyFrom ? null : new CompactionPlan(dirtyFrom, offset, dirtyRatio);
    }

    /**
     * Returns the end offset that the minimum compaction lag allows. As in Kafka, an extent is
     * skipped while it contains a record younger than the lag. An extent whose timestamp is too far
     * in the future is treated as being as old as the next extent.
     */
    private static long oldEnough(
            List<LogExtent> extents,
            CompactionPoint point,
            CompactionSettings settings,
            long stableEnd,
            long nowMillis) {
        if (settings.minLagMillis() <= 0) {
            return stableEnd;
        }
        long undated = -1;
        for (LogExtent extent : extents) {
            if (extent.endOffset() <= point.end()) {
                continue;
            }
            long newest = extent.maxTimestampMillis();
            boolean young = newest > nowMillis - settings.minLagMillis();
            if (young && undated < 0) {
                undated = extent.baseOffset();
            }
            if (young && newest - nowMillis <= settings.timestampAfterMaxMillis()) {
                return Math.min(stableEnd, undated);
            }
            undated = young ? undated : -1;
        }
        return undated < 0 ? stableEnd : Math.min(stableEnd, undated);
    }

    private static long bytesFrom(LogExtent extent, long offset) {
        if (offset <= extent.baseOffset()) {
            return extent.sizeBytes();
        }
        if (offset >= extent.endOffset()) {
            return 0;
        }
        double share =
                (double) (extent.endOffset() - offset) / (extent.endOffset() - extent.baseOffset());
        return (long) (extent.sizeBytes() * share);
    }
}
