// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

/** Iterates over the records of one batch at a time, decompressing if needed. Not thread-safe. */
final class BatchRecordReader {
    private final Decompressor decompressor;
    private final RecordCursor cursor = new RecordCursor();
    private @Nullable ByteBuf records;

    BatchRecordReader(ByteBufAllocator allocator, int maxDecompressedBytes) {
        this.decompressor = new Decompressor(allocator, maxDecompressedBytes);
    }

    /**
     * Returns a cursor over the records of a batch, or null if they cannot be decompressed. The
     * caller must call {@link #close} after using the cursor.
     */
    @Nullable RecordCursor open(ByteBuf batch, int index) {
        if (BatchFormat.compression(batch, index) != 0) {
            records = decompressor.decompress(batch, index);
            if (records == null) {
                return null;
            }
        }
        rewind(batch, index);
        return cursor;
    }

    /** Rewinds the cursor to the first record of the open batch. */
    void rewind(ByteBuf batch, int index) {
        ByteBuf apart = records;
        if (apart == null) {
            cursor.reset(batch, index);
        } else {
            cursor.reset(batch, index, apart, apart.readerIndex(), apart.writerIndex());
        }
    }

    void close() {
        cursor.clear();
        if (records != null) {
            records.release();
            records = null;
        }
    }
}
