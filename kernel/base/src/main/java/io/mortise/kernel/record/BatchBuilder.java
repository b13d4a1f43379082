// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * Builds one uncompressed batch, record by record, at the end of a buffer that the caller owns. By
 * default the batch has the attribute {@link BatchFormat#BROKER_BUILT}, no producer id, and offsets
 * starting at zero. Setting the base offset and leader epoch later does not invalidate the
 * checksum.
 *
 * <p>Reusable: call {@link #begin}, {@link #append} any number of times, then {@link #finish}. Not
 * thread-safe.
 */
public final class BatchBuilder {
    private static final int MAX_INT_VARINT = 5;
    private static final byte[] NO_KEY = {};

    private static final int MAX_SHORT_KEY = 64;

    /** Collects a record's fields up to the value, because each write to a buffer is checked. */
    private final byte[] head = new byte[maxRecordBytes(MAX_SHORT_KEY, 0, 0)];

    private ByteBuf out = Unpooled.EMPTY_BUFFER;
    private int start;
    private int count;
    private int skipped;
    private long baseTimestamp;
    private long maxTimestamp;
    private int attributes;
    private int rank;
    private long firstTimestampDelta;

    /** Starts a batch at the writer index of {@code target}. The caller keeps ownership. */
    public void begin(ByteBuf target) {
        begin(target, BatchFormat.BROKER_BUILT);
    }

    /** Like {@link #begin(ByteBuf)}, with the given attribute bits. */
    public void begin(ByteBuf target, int attributes) {
        this.out = target;
        this.start = target.writerIndex();
        this.attributes = attributes;
        this.count = 0;
        this.skipped = 0;
        this.rank = 0;
        this.firstTimestampDelta = 0;
        this.maxTimestamp = Long.MIN_VALUE;
        target.writeZero(BatchFormat.HEADER_BYTES);
    }

    /**
     * Gives an {@link OrderStamp} to a batch that will have a producer. Must be called before the
     * first record, and all records must have the given timestamp.
     *
     * @return false if the batch gets no stamp, because the stamp is before the timestamp or over
     *     four minutes after it. The delta would then need more than 32 bits
     */
    public boolean stampWithProducer(long stamp, long timestampMillis) {
        long delta = OrderStamp.timestampDelta(stamp, timestampMillis);
        if (delta < 0 || delta > Integer.MAX_VALUE) {
            return false;
        }
        firstTimestampDelta = delta;
        attributes |= BatchFormat.PACKED_RANKS;
        return true;
    }

    /** Sets the {@linkplain OrderStamp rank} of the records that are appended from now on. */
    public void rank(int rank) {
        this.rank = rank;
    }

    /** Leaves the next offsets without records, as compaction does. */
    public void skip(int offsets) {
        skipped += offsets;
    }

    /** Returns the number of records appended since {@link #begin}. */
    public int count() {
        return count;
    }

    /** Returns the current size of the batch, including its header. */
    public int sizeBytes() {
        return out.writerIndex() - start;
    }

    /**
     * Returns an upper bound for the encoded size of a record.
     *
     * @param headerBytes the size of the encoded headers, excluding the header count
     */
    public static int maxRecordBytes(int keyBytes, int valueBytes, int headerBytes) {
        return keyBytes + valueBytes + headerBytes + 4 * MAX_INT_VARINT + 11;
    }

    /**
     * Appends one record. The key, value and headers are borrowed and copied.
     *
     * @param timestampMillis milliseconds since the epoch
     * @param keyLength -1 for a null key
     * @param value a buffer whose readable bytes are the value, or null for a null value
     * @param headers the headers as encoded by {@link HeaderEncoder}
     * @return the record's offset relative to the first record of the batch
     */
    public int append(
            long timestampMillis,
            byte[] key,
            int keyFrom,
            int keyLength,
            @Nullable ByteBuf value,
            ByteBuf headers,
            int headerCount) {
        if (count == 0) {
            baseTimestamp = timestampMillis - firstTimestampDelta;
        }
        maxTimestamp = Math.max(maxTimestamp, timestampMillis);
        long timestampDelta = timestampMillis - baseTimestamp;
        int valueLength = value == null ? -1 : value.readableBytes();
        boolean rankInHeader = rank >= OrderStamp.HEADER_RANK;
        int allHeaders = rankInHeader ? headerCount + 1 : headerCount;
        int body =
                1
                        + Varint.sizeOfLong(timestampDelta)
                        + Varint.sizeOfInt(count + skipped)
                        + sizeOfBytes(keyLength)
                        + sizeOfBytes(valueLength)
                        + Varint.sizeOfInt(allHeaders)
                        + (rankInHeader ? OrderStamp.RANK_HEADER.length + Short.BYTES : 0)
                        + headers.readableBytes();
        int at = Varint.put(head, 0, body);
        head[at++] = (byte) OrderStamp.pack(rank);
        at = Varint.put(head, at, timestampDelta);
        at = Varint.put(head, at, count + skipped);
        at = Varint.put(head, at, keyLength);
        if (keyLength > MAX_SHORT_KEY) {
            out.writeBytes(head, 0, at).writeBytes(key, keyFrom, keyLength);
            at = 0;
        } else if (keyLength > 0) {
            System.arraycopy(key, keyFrom, head, at, keyLength);
            at += keyLength;
        }
        out.writeBytes(head, 0, Varint.put(head, at, valueLength));
        if (value != null) {
            out.writeBytes(value, value.readerIndex(), valueLength);
        }
        Varint.writeInt(out, allHeaders);
        if (rankInHeader) {
            out.writeBytes(OrderStamp.RANK_HEADER).writeShort(rank);
        }
        if (headers.isReadable()) {
            out.writeBytes(headers, headers.readerIndex(), headers.readableBytes());
        }
        return skipped + count++;
    }

    /** Appends one record whose key is the readable bytes of {@code key}. */
    public int append(
            long timestampMillis,
            @Nullable ByteBuf key,
            @Nullable ByteBuf value,
            ByteBuf headers,
            int headerCount) {
        byte[] bytes = key == null ? NO_KEY : ByteBufUtil.getBytes(key);
        int length = key == null ? -1 : bytes.length;
        return append(timestampMillis, bytes, 0, length, value, headers, headerCount);
    }

    /**
     * Writes the batch header and checksum.
     *
     * @return the batch's size in bytes
     */
    public int finish() {
        return finish(-1, (short) -1);
    }

    /**
     * Like {@link #finish()}, but first compresses the records, unless that would enlarge them.
     *
     * @param codec the codec's number in the attributes of a batch
     */
    public int finishCompressed(int codec) {
        int from = start + BatchFormat.HEADER_BYTES;
        int length = out.writerIndex() - from;
        if (codec != 0 && length > 0) {
            ByteBuf compressed = Unpooled.buffer(length / 2);
            Compressor.compress(codec, out.slice(from, length), compressed);
            if (compressed.readableBytes() < length) {
                out.writerIndex(from).writeBytes(compressed);
                attributes |= codec;
            }
            compressed.release();
        }
        return finish();
    }

    /** Finishes a batch that has a producer id but no sequence number, and returns its size. */
    public int finish(long producerId, short producerEpoch) {
        return finish(producerId, producerEpoch, -1);
    }

    /** Finishes a batch whose first record has the given sequence number, and returns its size. */
    public int finish(long producerId, short producerEpoch, int sequence) {
        int size = sizeBytes();
        out.setInt(start + BatchFormat.LENGTH, size - BatchFormat.LENGTH_OVERHEAD);
        out.setInt(start + BatchFormat.LEADER_EPOCH, -1);
        out.setByte(start + BatchFormat.MAGIC_INDEX, BatchFormat.MAGIC);
        out.setShort(start + BatchFormat.ATTRIBUTES, attributes);
        out.setInt(start + BatchFormat.LAST_OFFSET_DELTA, count + skipped - 1);
        out.setLong(start + BatchFormat.BASE_TIMESTAMP, count == 0 ? -1 : baseTimestamp);
        out.setLong(start + BatchFormat.MAX_TIMESTAMP, count == 0 ? -1 : maxTimestamp);
        out.setLong(start + BatchFormat.PRODUCER_ID, producerId);
        out.setShort(start + BatchFormat.PRODUCER_EPOCH, producerEpoch);
        out.setInt(start + BatchFormat.BASE_SEQUENCE, sequence);
        out.setInt(start + BatchFormat.RECORD_COUNT, count);
        out.setInt(start + BatchFormat.CRC, BatchFormat.computeCrc(out, start, size));
        out = Unpooled.EMPTY_BUFFER;
        return size;
    }

    /**
     * Finishes a batch that belongs to the round of an {@link OrderStamp}, and returns its size.
     */
    public int finishStamped(long stamp) {
        attributes |= BatchFormat.PACKED_RANKS;
        return finish(
                -1, OrderStamp.producerEpochField(stamp), OrderStamp.baseSequenceField(stamp));
    }

    private static int sizeOfBytes(int length) {
        return Varint.sizeOfInt(length) + Math.max(0, length);
    }
}
