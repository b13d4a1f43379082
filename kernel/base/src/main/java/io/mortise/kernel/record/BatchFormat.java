// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a v2 record batch, with methods that read and set its fields in place. Every method
 * borrows the buffer, takes the absolute index of the batch's first byte, and leaves the buffer's
 * reader and writer indexes unchanged. The caller must ensure that at least {@link #HEADER_BYTES}
 * bytes are present.
 *
 * <p>Source: Apache Kafka, "Message Format", {@code DefaultRecordBatch}.
 */
public final class BatchFormat {
    /** Bytes before the first record. */
    public static final int HEADER_BYTES = 61;

    /** Bytes that the length field does not count: base offset and the length itself. */
    public static final int LENGTH_OVERHEAD = 12;

    /** The only format version that is stored in logs. */
    public static final byte MAGIC = 2;

    /** Attribute bits of the codec. */
    public static final int COMPRESSION_MASK = 0x07;

    /** Attribute bit: the broker assigned the timestamp. */
    public static final int LOG_APPEND_TIME = 1 << 3;

    /** Attribute bit: part of a transaction. */
    public static final int TRANSACTIONAL = 1 << 4;

    /** Attribute bit: the batch holds a control record instead of messages. */
    public static final int CONTROL = 1 << 5;

    /** Attribute bit: the base timestamp is a delete horizon. */
    public static final int DELETE_HORIZON = 1 << 6;

    /**
     * Attribute bit: the batch's timestamp was ahead of the broker's clock when it was appended, so
     * it says nothing about the batch's order among those of other partitions.
     */
    public static final int TIMESTAMP_AHEAD = 1 << 12;

    /** Attribute bit: the records' attributes hold {@linkplain OrderStamp#pack packed} ranks. */
    static final int PACKED_RANKS = 1 << 13;

    /** Attribute bit: built by the broker. {@code m.*} headers are trusted only if it is set. */
    public static final int BROKER_BUILT = 1 << 14;

    static final int BASE_OFFSET = 0;
    static final int LENGTH = 8;
    static final int LEADER_EPOCH = 12;
    static final int MAGIC_INDEX = 16;
    static final int CRC = 17;
    static final int ATTRIBUTES = 21;
    static final int LAST_OFFSET_DELTA = 23;
    static final int BASE_TIMESTAMP = 27;
    static final int MAX_TIMESTAMP = 35;
    static final int PRODUCER_ID = 43;
    static final int PRODUCER_EPOCH = 51;
    static final int BASE_SEQUENCE = 53;
    static final int RECORD_COUNT = 57;

    private BatchFormat() {}

    /** The offset of the first record. */
    public static long baseOffset(ByteBuf buffer, int index) {
        return buffer.getLong(index + BASE_OFFSET);
    }

    /** The offset after the last record. */
    public static long nextOffset(ByteBuf buffer, int index) {
        return baseOffset(buffer, index) + lastOffsetDelta(buffer, index) + 1;
    }

    /** The batch's whole size in bytes, header included. */
    public static int sizeBytes(ByteBuf buffer, int index) {
        return buffer.getInt(index + LENGTH) + LENGTH_OVERHEAD;
    }

    /** The format version. */
    public static byte magic(ByteBuf buffer, int index) {
        return buffer.getByte(index + MAGIC_INDEX);
    }

    /** The attribute bits. */
    public static int attributes(ByteBuf buffer, int index) {
        return buffer.getShort(index + ATTRIBUTES);
    }

    /** The codec's number: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. */
    public static int compression(ByteBuf buffer, int index) {
        return attributes(buffer, index) & COMPRESSION_MASK;
    }

    /** Returns true if the batch is a control batch. */
    public static boolean control(ByteBuf buffer, int index) {
        return (attributes(buffer, index) & CONTROL) != 0;
    }

    /** Whether the broker built the batch. */
    public static boolean brokerBuilt(ByteBuf buffer, int index) {
        return (attributes(buffer, index) & BROKER_BUILT) != 0;
    }

    /** Last offset minus base offset. */
    public static int lastOffsetDelta(ByteBuf buffer, int index) {
        return buffer.getInt(index + LAST_OFFSET_DELTA);
    }

    /** Whether the batch is part of a transaction. */
    public static boolean transactional(ByteBuf buffer, int index) {
        return (attributes(buffer, index) & TRANSACTIONAL) != 0;
    }

    /** The id of the idempotent producer, or -1. */
    public static long producerId(ByteBuf buffer, int index) {
        return buffer.getLong(index + PRODUCER_ID);
    }

    /** The producer's epoch, or -1. */
    public static short producerEpoch(ByteBuf buffer, int index) {
        return buffer.getShort(index + PRODUCER_EPOCH);
    }

    /**
     * Returns the time from which compaction may remove the batch's tombstones and markers
     * (KIP-534), or -1 if it has not been set.
     */
    public static long deleteHorizon(ByteBuf buffer, int index) {
        return (attributes(buffer, index) & DELETE_HORIZON) == 0
                ? -1
                : baseTimestamp(buffer, index);
    }

    /** The base for the records' timestamp deltas, in milliseconds since the epoch. */
    public static long baseTimestamp(ByteBuf buffer, int index) {
        return buffer.getLong(index + BASE_TIMESTAMP);
    }

    /** The largest timestamp in the batch, in milliseconds since the epoch. */
    public static long maxTimestamp(ByteBuf buffer, int index) {
        return buffer.getLong(index + MAX_TIMESTAMP);
    }

    /** The number of records that the header declares. */
    public static int recordCount(ByteBuf buffer, int index) {
        return buffer.getInt(index + RECORD_COUNT);
    }

    /** The epoch of the partition leader that appended the batch. */
    public static int leaderEpoch(ByteBuf buffer, int index) {
        return buffer.getInt(index + LEADER_EPOCH);
    }

    /** Sets the base offset and leader epoch, which the checksum does not cover. */
    public static void stamp(ByteBuf buffer, int index, long baseOffset, int leaderEpoch) {
        buffer.setLong(index + BASE_OFFSET, baseOffset);
        buffer.setInt(index + LEADER_EPOCH, leaderEpoch);
    }

    /** The checksum that the header carries. */
    public static int storedCrc(ByteBuf buffer, int index) {
        return buffer.getInt(index + CRC);
    }

    /** Makes the finished batch at {@code index} part of a producer's transaction. */
    public static void makeTransactional(ByteBuf buffer, int index, long producerId, short epoch) {
        buffer.setShort(index + ATTRIBUTES, attributes(buffer, index) | TRANSACTIONAL);
        buffer.setLong(index + PRODUCER_ID, producerId);
        buffer.setShort(index + PRODUCER_EPOCH, epoch);
        buffer.setInt(index + CRC, computeCrc(buffer, index, sizeBytes(buffer, index)));
    }

    /** Computes the CRC-32C of all bytes after the checksum field. */
    public static int computeCrc(ByteBuf buffer, int index, int sizeBytes) {
        return crc32c(buffer, index + ATTRIBUTES, sizeBytes - ATTRIBUTES);
    }

    private static int crc32c(ByteBuf buffer, int index, int length) {
        CRC32C crc = new CRC32C();
        if (buffer.hasArray()) {
            crc.update(buffer.array(), buffer.arrayOffset() + index, length);
        } else if (buffer.nioBufferCount() == 1) {
            crc.update(buffer.nioBuffer(index, length));
        } else {
            for (ByteBuffer part : buffer.nioBuffers(index, length)) {
                crc.update(part);
            }
        }
        return (int) crc.getValue();
    }
}
