// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.record;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The control record that ends a producer's transaction in one partition (KIP-98). Its key holds a
 * version and the type, and its value a version and the coordinator epoch. A commit marker also has
 * a header with the offset of the transaction's first record, which Kafka's clients ignore.
 *
 * @param commit true for a commit, false for an abort
 * @param coordinatorEpoch the epoch of the transaction coordinator that decided the outcome
 */
public record TransactionMarker(
        long producerId, short producerEpoch, boolean commit, int coordinatorEpoch) {
    /** The first offset if the transaction has no records here or the marker does not state it. */
    public static final long NO_FIRST_OFFSET = -1;

    private static final byte[] FIRST_OFFSET = "first-offset".getBytes(US_ASCII);
    private static final short VERSION = 0;
    private static final short ABORT = 0;
    private static final short COMMIT = 1;
    private static final int KEY_BYTES = 2 * Short.BYTES;
    private static final int VALUE_BYTES = Short.BYTES + Integer.BYTES;

    /** Encodes this marker as a control batch in a new heap buffer. */
    public ByteBuf batch(long timestampMillis) {
        ByteBuf target = Unpooled.buffer(128);
        var builder = new BatchBuilder();
        builder.begin(target, BatchFormat.TRANSACTIONAL | BatchFormat.CONTROL);
        byte[] key = ByteBuffer.allocate(KEY_BYTES).putShort(VERSION).putShort(type()).array();
        ByteBuf value = Unpooled.buffer(VALUE_BYTES).writeShort(VERSION).writeInt(coordinatorEpoch);
        ByteBuf headers = Unpooled.buffer(32);
        if (commit) {
            byte[] none = ByteBuffer.allocate(Long.BYTES).putLong(NO_FIRST_OFFSET).array();
            HeaderEncoder.write(headers, FIRST_OFFSET, none);
        }
        builder.append(timestampMillis, key, 0, key.length, value, headers, commit ? 1 : 0);
        builder.finish(producerId, producerEpoch);
        return target;
    }

    /** Sets the transaction's first offset in a commit marker encoded by {@link #batch}. */
    public static void stampFirstOffset(ByteBuf batch, long firstOffset) {
        int index = batch.readerIndex();
        batch.setLong(batch.writerIndex() - Long.BYTES, firstOffset);
        batch.setInt(
                index + BatchFormat.CRC,
                BatchFormat.computeCrc(batch, index, batch.readableBytes()));
    }

    /**
     * Returns the offset of the first record of the transaction that the marker at {@code index}
     * ends, or {@link #NO_FIRST_OFFSET}.
     */
    public static long firstOffset(ByteBuf batch, int index) {
        var cursor = new RecordCursor();
        cursor.reset(batch, index);
        if (cursor.next()) {
            var headers = new HeaderCursor();
            cursor.headers(headers);
            while (headers.next()) {
                if (headers.named(FIRST_OFFSET) && headers.valueLength() == Long.BYTES) {
                    return batch.getLong(headers.valueIndex());
                }
            }
        }
        return NO_FIRST_OFFSET;
    }

    private short type() {
        return commit ? COMMIT : ABORT;
    }

    /**
     * Reads the control batch at {@code index}.
     *
     * @return the marker, or null if the batch is empty or holds another kind of control record
     */
    public static @Nullable TransactionMarker read(ByteBuf batch, int index) {
        var cursor = new RecordCursor();
        cursor.reset(batch, index);
        if (BatchFormat.compression(batch, index) != 0
                || !cursor.next()
                || cursor.keyLength() < KEY_BYTES
                || cursor.valueLength() < VALUE_BYTES) {
            return null;
        }
        short type = batch.getShort(cursor.keyIndex() + Short.BYTES);
        if (type != ABORT && type != COMMIT) {
            return null;
        }
        return new TransactionMarker(
                batch.getLong(index + BatchFormat.PRODUCER_ID),
                batch.getShort(index + BatchFormat.PRODUCER_EPOCH),
                type == COMMIT,
                batch.getInt(cursor.valueIndex() + Short.BYTES));
    }
}
