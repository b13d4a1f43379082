// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Iterates over the records of one batch without allocating. The buffer is borrowed from one {@code
 * reset} to the next, and indexes are absolute positions in {@link #buffer()}. Never throws on
 * malformed input: {@link #next} returns false and {@link #malformed} returns true.
 *
 * <p>Reusable, but not thread-safe.
 */
public final class RecordCursor {
    private static final int WINDOW_BYTES = 512;

    /**
     * A copy of the buffer's bytes from {@link #windowFrom} to {@link #windowTo}. One copy for
     * several records is cheaper than the buffer's checks for each byte.
     */
    private final byte[] window = new byte[WINDOW_BYTES];

    private int windowFrom;
    private int windowTo;

    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private long baseOffset;
    private long baseTimestamp;
    private boolean logAppendTime;
    private long batchStamp;
    private boolean stampInDeltas;
    private long storedBaseTimestamp;
    private int batchAttributes;
    private int leaderEpoch;
    private long batchMaxTimestamp;
    private int position;
    private int limit;
    private int remaining;
    private boolean malformed;

    private int recordStart;
    private int recordEnd;
    private byte attributes;
    private int offsetDelta;
    private int keyFieldIndex;
    private long timestamp;
    private int keyIndex;
    private int keyLength;
    private int valueIndex;
    private int valueLength;
    private int headerCount;
    private int headersIndex;

    /** Starts at the first record of the uncompressed batch at {@code index}. */
    public void reset(ByteBuf batch, int index) {
        int size = BatchFormat.sizeBytes(batch, index);
        reset(batch, index, batch, index + BatchFormat.HEADER_BYTES, index + size);
    }

    /**
     * Starts at the first record of the batch at {@code index}, whose decompressed records are
     * between {@code from} and {@code to} in {@code records}.
     */
    public void reset(ByteBuf batch, int index, ByteBuf records, int from, int to) {
        this.buffer = records;
        this.windowTo = 0;
        this.baseOffset = BatchFormat.baseOffset(batch, index);
        this.logAppendTime =
                (BatchFormat.attributes(batch, index) & BatchFormat.LOG_APPEND_TIME) != 0;
        this.baseTimestamp =
                logAppendTime
                        ? BatchFormat.maxTimestamp(batch, index)
                        : BatchFormat.baseTimestamp(batch, index);
        this.batchStamp = OrderStamp.ofBatch(batch, index);
        this.stampInDeltas = OrderStamp.isInTimestampDeltas(batch, index);
        this.storedBaseTimestamp = BatchFormat.baseTimestamp(batch, index);
        this.batchAttributes = BatchFormat.attributes(batch, index);
        this.leaderEpoch = BatchFormat.leaderEpoch(batch, index);
        this.batchMaxTimestamp = BatchFormat.maxTimestamp(batch, index);
        this.remaining = BatchFormat.recordCount(batch, index);
        this.position = from;
        this.limit = Math.min(to, records.writerIndex());
        this.recordEnd = from;
        this.malformed = remaining < 0 || from > limit;
    }

    /** Drops the reference to the buffer. */
    public void clear() {
        buffer = Unpooled.EMPTY_BUFFER;
        remaining = 0;
        limit = 0;
        position = 0;
        recordEnd = 0;
    }

    /**
     * Resumes at a record that an earlier iteration over the same bytes visited.
     *
     * @param recordIndex the value of {@link #recordIndex} at that record, adjusted if the bytes
     *     have moved
     * @param recordsLeft the value of {@link #remaining} at that record, plus one
     */
    public void seek(int recordIndex, int recordsLeft) {
        windowTo = 0;
        recordEnd = recordIndex;
        remaining = recordsLeft;
    }

    /** The index of the current record's first byte. */
    public int recordIndex() {
        return recordStart;
    }

    /** The number of records that the batch declares after the current one. */
    public int remaining() {
        return remaining;
    }

    /** Moves to the next record. Returns false at the end or on malformed input. */
    public boolean next() {
        if (malformed || remaining == 0) {
            return false;
        }
        position = recordEnd;
        recordStart = position;
        int length = readInt(limit);
        if (malformed || length < 0 || length > limit - position) {
            return fail();
        }
        recordEnd = position + length;
        remaining--;
        return readRecord() || fail();
    }

    private boolean readRecord() {
        if (position >= recordEnd) {
            return false;
        }
        attributes = nextByte();
        long timestampDelta = readLong(recordEnd);
        timestamp = logAppendTime ? baseTimestamp : baseTimestamp + timestampDelta;
        if (stampInDeltas) {
            batchStamp = OrderStamp.ofTimestampDelta(storedBaseTimestamp, timestampDelta);
        }
        offsetDelta = readInt(recordEnd);
        keyFieldIndex = position;
        keyLength = readLength();
        keyIndex = position;
        position += Math.max(0, keyLength);
        valueLength = readLength();
        valueIndex = position;
        position += Math.max(0, valueLength);
        headerCount = readInt(recordEnd);
        headersIndex = position;
        return !malformed && headerCount >= 0 && headerCount <= recordEnd - position;
    }

    private boolean fail() {
        malformed = true;
        return false;
    }

    /** Returns true if the iteration stopped at a malformed record. */
    public boolean malformed() {
        return malformed;
    }

    /** The index after the current record's last byte. */
    public int endIndex() {
        return recordEnd;
    }

    /** Returns the borrowed buffer that the indexes refer to. */
    public ByteBuf buffer() {
        return buffer;
    }

    /** The current record's offset. */
    public long offset() {
        return baseOffset + offsetDelta;
    }

    /** The current record's offset relative to the batch's base offset. */
    public int offsetDelta() {
        return offsetDelta;
    }

    /** The current record's timestamp, in milliseconds since the epoch. */
    public long timestampMillis() {
        return timestamp;
    }

    /** Returns the current record's {@link OrderStamp}. */
    public long orderStamp() {

        return batchStamp == OrderStamp.NONE ? OrderStamp.NONE : batchStamp + rank();
    }

    private int rank() {
        int rank =
                OrderStamp.unpack(attributes(), (batchAttributes & BatchFormat.PACKED_RANKS) != 0);
        if (rank >= 0) {
            return rank;
        }
        int value = headersIndex + OrderStamp.RANK_HEADER.length;
        return value + Short.BYTES <= recordEnd ? buffer.getShort(value) : OrderStamp.RANK_MASK;
    }

    /** Returns the highest timestamp of the batch. */
    public long batchMaxTimestamp() {
        return batchMaxTimestamp;
    }

    /** Returns the epoch of the partition leader that appended the batch. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** See {@link BatchFormat#TIMESTAMP_AHEAD}. */
    public boolean timestampWasAhead() {
        return (batchAttributes & BatchFormat.TIMESTAMP_AHEAD) != 0;
    }

    byte attributes() {
        return attributes;
    }

    /** The index of the key length field, which follows the offset delta. */
    int keyFieldIndex() {
        return keyFieldIndex;
    }

    /** The index of the current record's key. */
    public int keyIndex() {
        return keyIndex;
    }

    /** Copies the current record's key, which must not be null, into an array. */
    public void copyKey(byte[] target, int index) {
        if (keyIndex >= windowFrom && keyIndex + keyLength <= windowTo) {
            System.arraycopy(window, keyIndex - windowFrom, target, index, keyLength);
        } else {
            buffer.getBytes(keyIndex, target, index, keyLength);
        }
    }

    /** The length of the key in bytes, or -1 for a null key. */
    public int keyLength() {
        return keyLength;
    }

    /** The index of the current record's value. */
    public int valueIndex() {
        return valueIndex;
    }

    /** The length of the value in bytes, or -1 for a null value. */
    public int valueLength() {
        return valueLength;
    }

    /** The number of headers that the record declares. */
    public int headerCount() {
        return headerCount;
    }

    /** The index of the first header, after the count. The headers end at {@link #endIndex}. */
    public int headersIndex() {
        return headersIndex;
    }

    /** Points {@code headers} at the current record's headers. */
    public void headers(HeaderCursor headers) {
        headers.reset(buffer, headersIndex, recordEnd, headerCount);
    }

    private int readLength() {
        int length = readInt(recordEnd);
        if (length < -1 || length > recordEnd - position) {
            malformed = true;
            return -1;
        }
        return length;
    }

    private int readInt(int end) {
        long value = readUnsigned(end, 5);
        int raw = (int) value;
        return (raw >>> 1) ^ -(raw & 1);
    }

    private long readLong(int end) {
        long raw = readUnsigned(end, 10);
        return (raw >>> 1) ^ -(raw & 1);
    }

    /** Reads a byte below {@link #limit}. The position only grows while a window is valid. */
    private byte nextByte() {
        if (position >= windowTo) {
            moveWindow();
        }
        return window[position++ - windowFrom];
    }

    private void moveWindow() {
        int length = Math.min(WINDOW_BYTES, limit - position);
        buffer.getBytes(position, window, 0, length);
        windowFrom = position;
        windowTo = position + length;
    }

    private long readUnsigned(int end, int maxBytes) {
        if (position + 1 < Math.min(end, windowTo)) { // Most fields have one or two bytes.
            int first = window[position - windowFrom];
            if (first >= 0) {
                position++;
                return first;
            }
            int second = window[position + 1 - windowFrom];
            if (second >= 0) {
                position += 2;
                return (first & 0x7F) | (second << 7);
            }
        }
        return readAnyUnsigned(end, maxBytes);
    }

    private long readAnyUnsigned(int end, int maxBytes) {
        long value = 0;
        for (int shift = 0, read = 0; read < maxBytes && position < end; shift += 7, read++) {
            byte next = nextByte();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        malformed = true;
        return 0;
    }
}
