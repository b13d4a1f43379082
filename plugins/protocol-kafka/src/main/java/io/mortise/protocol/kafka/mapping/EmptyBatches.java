// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.record.BatchHeader;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;

/** Recognizes batches without records, which delayed records and compaction leave in a log. */
public final class EmptyBatches {
    /** The size of a file read, which finds the headers of many small batches at once. */
    private static final int WINDOW_BYTES = 8 << 10;

    private EmptyBatches() {}

    /** Returns views of the parts that omit all empty batches. Reads every batch header. */
    public static List<FetchedBatches.Part> omit(List<FetchedBatches.Part> parts)
            throws IOException {
        List<FetchedBatches.Part> kept = new ArrayList<>();
        for (FetchedBatches.Part part : parts) {
            addNonEmpty(part, kept);
        }
        return kept;
    }

    /**
     * Returns the offset after the first batch if that batch has no record at or after {@code
     * offset}, because its last records were delayed or compacted. Otherwise returns -1.
     */
    public static long endOfEmptyTail(FetchedBatches batches, long offset) throws IOException {
        if (batches.baseOffset() >= offset) {
            return -1;
        }
        FetchedBatches.Part part = batches.parts().getFirst();
        ByteBuffer header = SliceBytes.of(slice(part, 0, BatchHeader.SIZE)).slice();
        if (batches.baseOffset() + BatchHeader.recordCount(header, 0) > offset) {
            return -1;
        }
        int size = Math.clamp(BatchHeader.sizeInBytes(header, 0), 0, part.length());
        var first = MemoryRecords.readableRecords(SliceBytes.of(slice(part, 0, size)).slice());
        try (var records =
                first.batchIterator().next().skipKeyValueIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                if (records.next().offset() >= offset) {
                    return -1;
                }
            }
        } catch (KafkaException | NoSuchElementException e) {
            throw new IOException("cannot decode the batch at offset " + batches.baseOffset(), e);
        }
        return BatchHeader.lastOffset(header, 0) + 1;
    }

    private static void addNonEmpty(FetchedBatches.Part part, List<FetchedBatches.Part> kept)
            throws IOException {
        ByteBuffer window = ByteBuffer.allocate(0);
        int windowStart = 0;
        int runStart = 0;
        int at = 0;
        while (part.length() - at >= BatchHeader.SIZE) {
            if (at - windowStart + BatchHeader.SIZE > window.limit()) {
                windowStart = at;
                window =
                        SliceBytes.of(slice(part, at, Math.min(WINDOW_BYTES, part.length() - at)))
                                .slice();
            }
            int size = BatchHeader.sizeInBytes(window, at - windowStart);
            if (size < BatchHeader.SIZE || size > part.length() - at) {
                throw new IOException("a stored batch has the invalid size " + size);
            }
            if (size == BatchHeader.SIZE) {
                if (at > runStart) {
                    kept.add(slice(part, runStart, at - runStart));
                }
                runStart = at + size;
            }
            at += size;
        }
        if (runStart < part.length()) {
            kept.add(slice(part, runStart, part.length() - runStart));
        }
    }

    private static FetchedBatches.Part slice(FetchedBatches.Part part, int from, int length) {
        return switch (part) {
            case FetchedBatches.Memory(var bytes) ->
                    new FetchedBatches.Memory(bytes.slice(bytes.readerIndex() + from, length));
            case FetchedBatches.Region region ->
                    new FetchedBatches.Region(region.file(), region.position() + from, length);
        };
    }

    /**
     * Returns a copy of the last batch if all batches are empty, and null otherwise. An empty batch
     * is only a header, so the total size rules out most reads without any access to a file.
     */
    public static @Nullable ByteBuffer lastIfAllEmpty(FetchedBatches batches) throws IOException {
        if (batches.sizeInBytes() % BatchHeader.SIZE != 0) {
            return null;
        }
        ByteBuffer last = null;
        for (FetchedBatches.Part part : batches.parts()) {
            if (part instanceof FetchedBatches.Region region && !allEmpty(firstHeader(region))) {
                return null;
            }
            ByteBuffer bytes = SliceBytes.of(part);
            if (!allEmpty(bytes)) {
                return null;
            }
            last = bytes.position(bytes.limit() - BatchHeader.SIZE);
        }
        return last == null ? null : ByteBuffer.allocate(BatchHeader.SIZE).put(last).flip();
    }

    private static ByteBuffer firstHeader(FetchedBatches.Region region) throws IOException {
        return SliceBytes.of(slice(region, 0, BatchHeader.SIZE));
    }

    private static boolean allEmpty(ByteBuffer batches) {
        for (int at = batches.position(); at < batches.limit(); at += BatchHeader.SIZE) {
            if (BatchHeader.sizeInBytes(batches, at) != BatchHeader.SIZE) {
                return false;
            }
        }
        return true;
    }
}
