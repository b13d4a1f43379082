// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.record;

import java.nio.ByteBuffer;

/**
 * Reads the 61-byte header of a v2 record batch in place. All accesses are absolute: the parameter
 * {@code at} is the index of the batch's first byte. All numbers are big-endian. The CRC covers
 * everything from {@link #ATTRIBUTES} on, so the base offset and the leader epoch can be set
 * without recomputing it.
 */
public final class BatchHeader {
    public static final int BASE_OFFSET = 0;
    public static final int LENGTH = 8;
    public static final int LEADER_EPOCH = 12;
    public static final int MAGIC = 16;
    public static final int CRC = 17;
    public static final int ATTRIBUTES = 21;
    public static final int LAST_OFFSET_DELTA = 23;
    public static final int BASE_TIMESTAMP = 27;
    public static final int MAX_TIMESTAMP = 35;
    public static final int PRODUCER_ID = 43;
    public static final int PRODUCER_EPOCH = 51;
    public static final int BASE_SEQUENCE = 53;
    public static final int RECORD_COUNT = 57;

    /** The size of the header in bytes, which is also the position of the first record. */
    public static final int SIZE = 61;

    /**
     * The size in bytes of the base offset and length fields, which the value at {@link #LENGTH}
     * excludes.
     */
    public static final int OVERHEAD = 12;

    /** Attribute bits 0-2: the compression codec (0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd). */
    public static final int COMPRESSION_MASK = 0x07;

    /** Attribute bit 3: the timestamps are the broker's append time. */
    public static final int LOG_APPEND_TIME = 0x08;

    /** Attribute bit 4: the batch is part of a transaction. */
    public static final int TRANSACTIONAL = 0x10;

    /** Attribute bit 5: the batch is a control batch. */
    public static final int CONTROL = 0x20;

    /**
     * Attribute bit 14: the broker built the batch. The {@code m.*} headers are trusted only in
     * such batches. A client's batch with this bit is refused.
     */
    public static final int BROKER_BUILT = 0x4000;

    private BatchHeader() {}

    /** Returns the offset of the first record. */
    public static long baseOffset(ByteBuffer batch, int at) {
        return batch.getLong(at + BASE_OFFSET);
    }

    /** Returns the size of the whole batch in bytes, including the header. */
    public static int sizeInBytes(ByteBuffer batch, int at) {
        return batch.getInt(at + LENGTH) + OVERHEAD;
    }

    /** Returns the offset of the last record. */
    public static long lastOffset(ByteBuffer batch, int at) {
        return baseOffset(batch, at) + batch.getInt(at + LAST_OFFSET_DELTA);
    }

    /** Returns the epoch of the leader that appended the batch. */
    public static int leaderEpoch(ByteBuffer batch, int at) {
        return batch.getInt(at + LEADER_EPOCH);
    }

    /** Returns the format version. Logs contain only version 2. */
    public static byte magic(ByteBuffer batch, int at) {
        return batch.get(at + MAGIC);
    }

    /**
     * Returns the stored CRC-32C of all bytes from the attributes on, as an unsigned 32-bit value.
     */
    public static int crc(ByteBuffer batch, int at) {
        return batch.getInt(at + CRC);
    }

    /** Returns the attribute bits. */
    public static int attributes(ByteBuffer batch, int at) {
        return batch.getShort(at + ATTRIBUTES) & 0xFFFF;
    }

    /** Returns the timestamp of the first record, in milliseconds since the Unix epoch. */
    public static long baseTimestamp(ByteBuffer batch, int at) {
        return batch.getLong(at + BASE_TIMESTAMP);
    }

    /** Returns the highest record timestamp, in milliseconds since the Unix epoch. */
    public static long maxTimestamp(ByteBuffer batch, int at) {
        return batch.getLong(at + MAX_TIMESTAMP);
    }

    /** Returns the id of the idempotent producer, or -1 if there is none. */
    public static long producerId(ByteBuffer batch, int at) {
        return batch.getLong(at + PRODUCER_ID);
    }

    /** Returns the producer's epoch, or -1 if there is none. */
    public static short producerEpoch(ByteBuffer batch, int at) {
        return batch.getShort(at + PRODUCER_EPOCH);
    }

    /** Returns the sequence number of the first record, or -1 if there is none. */
    public static int baseSequence(ByteBuffer batch, int at) {
        return batch.getInt(at + BASE_SEQUENCE);
    }

    /** Returns the number of records. */
    public static int recordCount(ByteBuffer batch, int at) {
        return batch.getInt(at + RECORD_COUNT);
    }
}
