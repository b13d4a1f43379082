// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.routing.AddressBuffer;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Passes the addresses of the records in fetched batches to a {@link Visitor}, in the form that
 * subscribers see. Unreadable batches are skipped. Not thread-safe; may block.
 */
final class AddressScan {
    private static final int MAX_DECOMPRESSED = 64 << 20;

    private final byte[] topicName;
    private final boolean catchAll;
    private final AddressBuffer address = new AddressBuffer();
    private final RecordCursor cursor = new RecordCursor();
    private final Decompressor decompressor =
            new Decompressor(UnpooledByteBufAllocator.DEFAULT, MAX_DECOMPRESSED);
    private byte[] loaded = {};

    /** Receives the records in offset order. */
    interface Visitor {
        /** Receives a record. The address array is borrowed. */
        void add(long offset, byte[] address, int length);

        /** Receives a transaction marker. */
        void addMarker(long offset);
    }

    AddressScan(Topic topic) {
        this.topicName = topic.name().getBytes(UTF_8);
        this.catchAll = TopicNames.keyIsAddress(topic.name());
    }

    /** Adds the records from {@code from} to {@code end} (exclusive) to the visitor. */
    void show(FetchedBatches batches, long from, long end, Visitor visitor) throws IOException {
        for (FetchedBatches.Part part : batches.parts()) {
            ByteBuf bytes =
                    switch (part) {
                        case FetchedBatches.Memory memory -> memory.bytes();
                        case FetchedBatches.Region region -> load(region);
                    };
            int index = bytes.readerIndex();
            while (index < bytes.writerIndex()) {
                if (!BatchFormat.control(bytes, index)) {
                    batch(bytes, index, from, end, visitor);
                } else {
                    marker(BatchFormat.baseOffset(bytes, index), from, end, visitor);
                }
                index += BatchFormat.sizeBytes(bytes, index);
            }
        }
    }

    private static void marker(long offset, long from, long end, Visitor visitor) {
        if (offset >= from && offset < end) {
            visitor.addMarker(offset);
        }
    }

    private ByteBuf load(FetchedBatches.Region region) throws IOException {
        if (loaded.length < region.length()) {
            loaded = new byte[region.length()];
        }
        ByteBuffer target = ByteBuffer.wrap(loaded, 0, region.length());
        while (target.hasRemaining()) {
            if (region.file().read(target, region.position() + target.position()) < 0) {
                throw new IOException(
                        region.file().path() + " ended before all requested bytes were read");
            }
        }
        return Unpooled.wrappedBuffer(loaded, 0, region.length());
    }

    private void batch(ByteBuf bytes, int index, long from, long end, Visitor visitor) {
        if (BatchFormat.compression(bytes, index) == 0) {
            cursor.reset(bytes, index);
            records(from, end, visitor);
            return;
        }
        ByteBuf records = decompressor.decompress(bytes, index);
        if (records != null) {
            cursor.reset(bytes, index, records, records.readerIndex(), records.writerIndex());
            records(from, end, visitor);
            records.release();
        }
    }

    private void records(long from, long end, Visitor visitor) {
        while (cursor.next() && cursor.offset() < end) {
            if (cursor.offset() >= from) {
                address.set(topicName, catchAll, cursor::copyKey, cursor.keyLength());
                visitor.add(cursor.offset(), address.bytes(), address.length());
            }
        }
        cursor.clear();
    }
}
