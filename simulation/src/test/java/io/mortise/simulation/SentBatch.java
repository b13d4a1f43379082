// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A batch or a transaction marker that a client sends. All its retries use the same instance. */
final class SentBatch {
    enum Kind {
        PLAIN,
        IDEMPOTENT,
        TRANSACTIONAL,
        COMMIT,
        ABORT
    }

    /**
     * The content of a record.
     *
     * @param key the key's only byte, or -1 if there is no key
     * @param valueHash null for a tombstone
     */
    record Content(int key, @Nullable Integer valueHash, long timestampMillis) {}

    final Kind kind;
    final long producerId;

    /** The encoded batch, which is empty for a marker. */
    final ByteBuf bytes;

    /** The records, of which a marker has none. */
    final List<Content> records;

    SentBatch(Kind kind, ByteBuf bytes) {
        this.kind = kind;
        this.producerId = bytes.getLong(BatchHeader.PRODUCER_ID);
        this.bytes = bytes;
        this.records = List.copyOf(decode(bytes.nioBuffer()).values());
    }

    /** Creates a marker. */
    SentBatch(long producerId, boolean commit) {
        this.kind = commit ? Kind.COMMIT : Kind.ABORT;
        this.producerId = producerId;
        this.bytes = Unpooled.EMPTY_BUFFER;
        this.records = List.of();
    }

    boolean isMarker() {
        return kind == Kind.COMMIT || kind == Kind.ABORT;
    }

    /** Returns the records of the batch that fills the buffer, by offset. */
    static NavigableMap<Long, Content> decode(ByteBuffer batch) {
        NavigableMap<Long, Content> records = new TreeMap<>();
        ByteBuf bytes = Unpooled.wrappedBuffer(batch);
        var cursor = new RecordCursor();
        cursor.reset(bytes, 0);
        while (cursor.next()) {
            int key = cursor.keyLength() < 0 ? -1 : bytes.getByte(cursor.keyIndex());
            Integer valueHash =
                    cursor.valueLength() < 0
                            ? null
                            : Arrays.hashCode(
                                    ByteBufUtil.getBytes(
                                            bytes, cursor.valueIndex(), cursor.valueLength()));
            records.put(cursor.offset(), new Content(key, valueHash, cursor.timestampMillis()));
        }
        return records;
    }
}
