// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.trace;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.trace.MessageSpan.TracedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the records that need a span in the batches of one partition. Not thread-safe. */
final class TracedRecords {
    /**
     * The maximum number of traced records in one produced batch, or in one partition of a fetch.
     */
    static final int MAX_RECORDS = 4_096;

    /** The maximum number of bytes to decompress, because the search runs on an event loop. */
    private static final int MAX_BYTES = 16 << 20;

    private final String topic;
    private final int partition;
    private final Predicate<TraceContext> sampled;
    private final RecordCursor records = new RecordCursor();
    private final HeaderCursor headers = new HeaderCursor();
    private final List<TracedMessage> found = new ArrayList<>();
    private int bytesLeft = MAX_BYTES;

    TracedRecords(String topic, int partition, Predicate<TraceContext> sampled) {
        this.topic = topic;
        this.partition = partition;
        this.sampled = sampled;
    }

    /** Returns the records found, in offset order. */
    List<TracedMessage> found() {
        return found;
    }

    /**
     * Searches the borrowed batch at {@code index}.
     *
     * @param baseOffset the offset of the batch's first record
     * @param from the offset below which records are ignored
     */
    void search(ByteBuf batch, int index, long baseOffset, long from) {
        if (BatchFormat.control(batch, index) || found.size() == MAX_RECORDS) {
            return;
        }
        if (BatchFormat.compression(batch, index) == 0) {
            records.reset(batch, index);
            search(baseOffset, from);
        } else if (bytesLeft > 0) {
            searchCompressed(batch, index, baseOffset, from);
        }
    }

    private void searchCompressed(ByteBuf batch, int index, long baseOffset, long from) {
        var decompressor = new Decompressor(PooledByteBufAllocator.DEFAULT, bytesLeft);
        ByteBuf plain = decompressor.decompress(batch, index);
        if (plain == null) {
            bytesLeft = 0;
            return;
        }
        try {
            bytesLeft -= plain.readableBytes();
            records.reset(batch, index, plain, plain.readerIndex(), plain.writerIndex());
            search(baseOffset, from);
        } finally {
            plain.release();
        }
    }

    private void search(long baseOffset, long from) {
        while (found.size() < MAX_RECORDS && records.next()) {
            long offset = baseOffset + records.offsetDelta();
            records.headers(headers);
            TraceContext context = TraceContext.of(headers);
            if (offset >= from && sampled.test(context)) {
                found.add(
                        new TracedMessage(
                                context.traceparent(),
                                context.tracestate(),
                                topic,
                                null,
                                null,
                                partition,
                                offset,
                                Math.max(0, records.valueLength())));
            }
        }
    }
}
