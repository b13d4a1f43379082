// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces a range of a log with those of its batches that are still needed. Batches with a
 * producer id always stay, because producer and transaction state is recovered from them.
 */
public final class ExtentThinning {
    private static final int READ_BYTES = 1 << 20;

    /** The maximum size of the kept batches, which are collected on the heap. */
    private static final long MAX_KEPT_BYTES = 16 << 20;

    private final long start;
    private final long[] needed;
    private final List<ByteBuffer> kept = new ArrayList<>();
    private int nextNeeded;
    private long keptBytes;
    private long droppedBytes;
    private long from = -1;
    private long to;

    private ExtentThinning(long start, long[] needed) {
        this.start = start;
        this.needed = needed;
    }

    /** Drops the batches of a range that contain none of the sorted offsets in {@code needed}. */
    public static void run(
            LogTrimming trimming, LogStorage storage, long start, long end, long[] needed)
            throws IOException {
        var thinning = new ExtentThinning(start, needed);
        if (thinning.scan(storage, end) && thinning.droppedBytes > thinning.keptBytes) {
            trimming.replace(storage, thinning.from, thinning.to, thinning.kept);
        }
    }

    /** Scans the range. Returns false if the kept batches would exceed {@link #MAX_KEPT_BYTES}. */
    private boolean scan(LogStorage storage, long end) throws IOException {
        long next = start;
        while (next < end && keptBytes <= MAX_KEPT_BYTES) {
            try (LogSlice slice = storage.read(next, end, READ_BYTES)) {
                for (LogSlice.Part part : slice.parts()) {
                    scan(SliceBytes.of(part));
                }
                next = slice.sizeInBytes() == 0 ? end : slice.nextOffset();
            }
        }
        return keptBytes <= MAX_KEPT_BYTES;
    }

    private void scan(ByteBuffer batches) {
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeInBytes(batches, at)) {
            // Skip a batch that begins below the log start offset.
            if (BatchHeader.baseOffset(batches, at) >= start) {
                judge(batches.slice(at, BatchHeader.sizeInBytes(batches, at)));
            }
        }
    }

    private void judge(ByteBuffer batch) {
        long base = BatchHeader.baseOffset(batch, 0);
        from = from < 0 ? base : from;
        to = BatchHeader.lastOffset(batch, 0) + 1;
        while (nextNeeded < needed.length && needed[nextNeeded] < base) {
            nextNeeded++;
        }
        boolean isNeeded = nextNeeded < needed.length && needed[nextNeeded] < to;
        if (isNeeded || BatchHeader.producerId(batch, 0) >= 0) {
            keptBytes += batch.remaining();
            kept.add(ByteBuffer.allocate(batch.remaining()).put(batch).flip());
        } else {
            droppedBytes += batch.remaining();
        }
    }
}
