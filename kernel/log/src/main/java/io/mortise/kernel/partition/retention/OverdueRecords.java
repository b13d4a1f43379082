// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Finds records older than {@code retention.ms} that share an extent with newer records. Such
 * records may be kept for an additional {@code segment.ms}, but neither a slow stream of new
 * records nor an invalid timestamp keeps them forever. Not thread-safe.
 */
final class OverdueRecords {
    private static final int READ_BYTES = 256 << 10;

    /**
     * The start of the expired range found by the last scan. The result stays valid while the log
     * starts within that range.
     */
    private long overdueFrom = -1;

    private long overdueEnd = -1;
    private long retentionMillis;

    /** The timestamp of the first retained record, or -1 if no valid timestamp has been found. */
    private long oldestMillis;

    /**
     * Records below this offset that have no valid timestamp already existed at {@link
     * #undatedSince}.
     */
    private long undatedEnd = -1;

    private long undatedSince;

    /**
     * Returns the new start offset of the log; a value at or below {@code start} means no change.
     * May block.
     *
     * @param start the first offset to examine
     * @param end the offset at which to stop (exclusive)
     */
    long newStart(
            LogStorage storage, PartitionSettings settings, long start, long end, long nowMillis)
            throws IOException {
        if (settings.retentionMillis() < 0 || start >= end) {
            return -1;
        }
        boolean holds =
                start >= overdueFrom
                        && start <= overdueEnd
                        && retentionMillis == settings.retentionMillis();
        if (!holds || due(oldestMillis, settings, nowMillis)) {
            overdueFrom = start;
            overdueEnd = start;
            retentionMillis = settings.retentionMillis();
            oldestMillis = -1;
            scan(storage, settings, end, nowMillis);
            if (oldestMillis < 0) {
                undated(settings, end, nowMillis);
            }
        }
        return overdueEnd;
    }

    private static boolean due(long timestampMillis, PartitionSettings settings, long nowMillis) {
        long age = nowMillis - timestampMillis;
        return age - settings.segmentMillis() > settings.retentionMillis();
    }

    private static boolean overdue(
            long timestampMillis, PartitionSettings settings, long nowMillis) {
        return settings.isValidTimestamp(timestampMillis, nowMillis)
                && nowMillis - timestampMillis > settings.retentionMillis();
    }

    private void scan(LogStorage storage, PartitionSettings settings, long end, long nowMillis)
            throws IOException {
        long next = overdueFrom;
        for (LogExtent extent : storage.extents()) {
            long to = Math.min(end, extent.endOffset());
            if (to <= next) {
                continue;
            }
            if (overdue(extent.maxTimestampMillis(), settings, nowMillis)) {
                overdueEnd = to;
            } else if (scanRange(storage, settings, next, to, nowMillis)) {
                return;
            }
            next = to;
        }
    }

    /** Scans the batches of an offset range. Returns true if it finds one that must be retained. */
    private boolean scanRange(
            LogStorage storage, PartitionSettings settings, long from, long to, long nowMillis)
            throws IOException {
        long next = from;
        // Read a single batch first, which usually shows that nothing has expired.
        int bytes = 1;
        while (next < to) {
            try (LogSlice slice = storage.read(next, to, bytes)) {
                for (LogSlice.Part part : slice.parts()) {
                    if (scanBatches(SliceBytes.of(part), settings, nowMillis)) {
                        return true;
                    }
                }
                if (slice.nextOffset() <= next) {
                    return false;
                }
                next = slice.nextOffset();
            }
            bytes = READ_BYTES;
        }
        return false;
    }

    private boolean scanBatches(ByteBuffer batches, PartitionSettings settings, long nowMillis) {
        int at = batches.position();
        while (at < batches.limit()) {
            long timestamp = BatchHeader.maxTimestamp(batches, at);
            boolean first = overdueEnd == overdueFrom;
            boolean goes =
                    first
                            ? due(timestamp, settings, nowMillis)
                            : overdue(timestamp, settings, nowMillis);
            if (settings.isValidTimestamp(timestamp, nowMillis)) {
                if (!goes) {
                    oldestMillis = timestamp;
                    return true;
                }
                overdueEnd = BatchHeader.lastOffset(batches, at) + 1;
            }
            at += BatchHeader.sizeInBytes(batches, at);
        }
        return false;
    }

    /**
     * Handles the case that no record after the expired range has a valid timestamp. The age of
     * those records counts from the time when they were first seen.
     */
    private void undated(PartitionSettings settings, long end, long nowMillis) {
        if (undatedEnd > overdueEnd) {
            if (!due(undatedSince, settings, nowMillis)) {
                oldestMillis = undatedSince;
                return;
            }
            overdueEnd = Math.min(end, undatedEnd);
        }
        undatedEnd = end;
        undatedSince = nowMillis;
        oldestMillis = nowMillis;
    }
}
