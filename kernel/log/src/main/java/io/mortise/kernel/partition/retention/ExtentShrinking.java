// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.retention;

import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/** Finds the batches within an extent that a log need not keep. Reads the log, so it may block. */
final class ExtentShrinking {
    /** The fewest bytes for which retention rewrites the active extent of a log. */
    static final int MIN_FREED_BYTES = 1 << 20;

    private static final int READ_BYTES = 1 << 20;

    /** An extent is rewritten only if this frees at least a quarter of the bytes that it copies. */
    private static final int MAX_COPIED_PER_FREED_BYTE = 4;

    private ExtentShrinking() {}

    /** A range of offsets that begins and ends at batch boundaries. */
    record Range(long from, long to) {}

    /**
     * Returns the highest start offset that leaves at least {@code retentionBytes} in the log.
     *
     * @param start the current start offset
     * @param end the highest offset that may be returned
     */
    static long startBySize(LogStorage storage, long start, long end, long retentionBytes)
            throws IOException {
        List<LogExtent> extents = storage.extents();
        if (extents.stream().mapToLong(LogExtent::sizeBytes).sum() <= retentionBytes) {
            return start;
        }
        long excess = -retentionBytes;
        for (LogExtent extent : extents) {
            excess +=
                    extent.baseOffset() >= start
                            ? extent.sizeBytes()
                            : bytes(storage, start, extent.endOffset());
        }
        long next = start;
        while (next < end && excess > 0) {
            try (LogSlice slice = storage.read(next, end, (int) Math.min(excess, READ_BYTES))) {
                excess -= slice.sizeInBytes();
                if (excess < 0 || slice.sizeInBytes() == 0) {
                    break;
                }
                next = Math.min(end, slice.nextOffset());
            }
        }
        return next;
    }

    /**
     * Returns the deleted batches that the first extent still stores, or null if they are few in
     * relation to the others or have fewer than {@code minBytes}.
     */
    static @Nullable Range deletedPrefix(LogStorage storage, long minBytes) throws IOException {
        long start = storage.startOffset();
        List<LogExtent> extents = storage.extents();
        LogExtent first = extents.isEmpty() ? null : extents.getFirst();
        if (first == null || start <= first.baseOffset() || start >= first.endOffset()) {
            return null;
        }
        long keptBytes = bytes(storage, start, first.endOffset());
        long freedBytes = first.sizeBytes() - keptBytes;
        if (freedBytes < minBytes || freedBytes * MAX_COPIED_PER_FREED_BYTE < keptBytes) {
            return null;
        }
        // The start offset can be in the middle of a batch.
        try (LogSlice slice = storage.read(start, first.endOffset(), 1)) {
            long to = Math.min(start, slice.baseOffset());
            return to > first.baseOffset() ? new Range(first.baseOffset(), to) : null;
        }
    }

    private static long bytes(LogStorage storage, long from, long to) throws IOException {
        long bytes = 0;
        long next = from;
        while (next < to) {
            try (LogSlice slice = storage.read(next, to, READ_BYTES)) {
                bytes += slice.sizeInBytes();
                next = slice.sizeInBytes() == 0 ? to : slice.nextOffset();
            }
        }
        return bytes;
    }
}
