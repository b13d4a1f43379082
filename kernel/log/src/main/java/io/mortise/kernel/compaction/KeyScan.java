// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** The first pass of a compaction, which collects the keys appended since the last compaction. */
public final class KeyScan {
    private final KeyOffsets keys;
    private final TransactionTracker trail;
    private final long from;
    private final BatchRecordReader opened;
    private boolean progressed;

    /**
     * Creates a scan that adds keys to {@code keys}.
     *
     * @param from the first offset to scan; earlier records are skipped
     * @param maxDecompressedBytes the maximum decompressed size of a batch; larger batches are
     *     skipped
     */
    public KeyScan(
            KeyOffsets keys,
            TransactionTracker trail,
            long from,
            ByteBufAllocator allocator,
            int maxDecompressedBytes) {
        this.keys = keys;
        this.trail = trail;
        this.from = from;
        this.opened = new BatchRecordReader(allocator, maxDecompressedBytes);
    }

    /**
     * Adds the keys of the batch at {@code index}.
     *
     * @return false if its keys did not all fit, in which case the scan ends before this batch
     */
    public boolean add(ByteBuf batch, int index) {
        boolean nothing =
                trail.advanceAndCheckDiscardable(batch, index)
                        || BatchFormat.control(batch, index)
                        || BatchStub.isStub(batch, index);
        if (!nothing && !keysOf(batch, index)) {
            return false;
        }
        keys.markScanned(BatchFormat.nextOffset(batch, index) - 1);
        progressed = true;
        return true;
    }

    private boolean keysOf(ByteBuf batch, int index) {
        RecordCursor records = opened.open(batch, index);
        boolean addressed = BatchFormat.brokerBuilt(batch, index);
        try {
            while (records != null && records.next()) {
                if ((addressed || records.keyLength() >= 0) && records.offset() >= from) {
                    if (keys.full() && progressed) {
                        // The first batch is exempt from the limit, so that the scan makes
                        // progress.
                        return false;
                    }
                    put(records);
                }
            }
            return true;
        } finally {
            opened.close();
        }
    }

    private void put(RecordCursor record) {
        keys.put(record.buffer(), record.keyIndex(), record.keyLength(), record.offset());
    }
}
