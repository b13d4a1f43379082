// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The records of one partition in one ShareFetch response, as uncompressed batches that hold the
 * acquired records and no others.
 */
final class AcquiredBatches {
    /** The maximum encoded size of a record's length, attributes, timestamp and offset. */
    static final int MAX_RECORD_OVERHEAD = 21;

    private final boolean logAppendTime;
    private final List<AcquiredRecords> ranges = new ArrayList<>(1);
    private ByteBuffer out = ByteBuffer.allocate(0);
    private long lastOffset = -1;

    // State of the batch that is being written.
    private int start;
    private int count;
    private long baseOffset;
    private long baseTimestamp;
    private long maxTimestamp;

    /**
     * Creates an empty set of batches.
     *
     * @param logAppendTime whether the topic uses LogAppendTime, in which case all records of a
     *     batch have the same timestamp
     */
    AcquiredBatches(boolean logAppendTime) {
        this.logAppendTime = logAppendTime;
    }

    /** Returns the offset of the last record. */
    long lastOffset() {
        return lastOffset;
    }

    /**
     * Appends a record.
     *
     * @param fields see {@link QueueDelivery#recordFields}
     */
    void add(long offset, long timestamp, ByteBuf fields, short deliveryCount) {
        int length = fields.readableBytes();
        reserve(BatchHeader.SIZE + MAX_RECORD_OVERHEAD + length);
        if (count == 0
                || offset - baseOffset > Integer.MAX_VALUE
                || logAppendTime && timestamp != baseTimestamp) {
            beginBatch(offset, timestamp);
        }
        int offsetDelta = (int) (offset - baseOffset);
        long timestampDelta = timestamp - baseTimestamp;
        int size =
                1
                        + ByteUtils.sizeOfVarlong(timestampDelta)
                        + ByteUtils.sizeOfVarint(offsetDelta)
                        + length;
        ByteUtils.writeVarint(size, out);
        out.put((byte) 0);
        ByteUtils.writeVarlong(timestampDelta, out);
        ByteUtils.writeVarint(offsetDelta, out);
        fields.getBytes(fields.readerIndex(), out.array(), out.position(), length);
        out.position(out.position() + length);
        count++;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        acquire(offset, deliveryCount);
        lastOffset = offset;
    }

    private void reserve(int bytes) {
        if (out.remaining() < bytes) {
            out =
                    ByteBuffer.allocate(Math.max(2 * out.capacity(), out.position() + bytes))
                            .put(out.flip());
        }
    }

    private void acquire(long offset, short deliveryCount) {
        if (!ranges.isEmpty()
                && offset == lastOffset + 1
                && ranges.getLast().deliveryCount() == deliveryCount) {
            ranges.getLast().setLastOffset(offset);
        } else {
            ranges.add(
                    new AcquiredRecords()
                            .setFirstOffset(offset)
                            .setLastOffset(offset)
                            .setDeliveryCount(deliveryCount));
        }
    }

    private void beginBatch(long offset, long timestamp) {
        endBatch();
        start = out.position();
        out.position(start + BatchHeader.SIZE);
        baseOffset = offset;
        baseTimestamp = timestamp;
        maxTimestamp = timestamp;
    }

    private void endBatch() {
        if (count == 0) {
            return;
        }
        ByteBuffer batch = out.slice(start, out.position() - start);
        batch.putLong(BatchHeader.BASE_OFFSET, baseOffset)
                .putInt(BatchHeader.LENGTH, batch.limit() - BatchHeader.OVERHEAD)
                .putInt(BatchHeader.LEADER_EPOCH, RecordBatch.NO_PARTITION_LEADER_EPOCH)
                .put(BatchHeader.MAGIC, RecordBatch.MAGIC_VALUE_V2)
                .putShort(
                        BatchHeader.ATTRIBUTES,
                        (short) (logAppendTime ? BatchHeader.LOG_APPEND_TIME : 0))
                .putInt(BatchHeader.LAST_OFFSET_DELTA, (int) (lastOffset - baseOffset))
                .putLong(BatchHeader.BASE_TIMESTAMP, baseTimestamp)
                .putLong(BatchHeader.MAX_TIMESTAMP, maxTimestamp)
                .putLong(BatchHeader.PRODUCER_ID, RecordBatch.NO_PRODUCER_ID)
                .putShort(BatchHeader.PRODUCER_EPOCH, RecordBatch.NO_PRODUCER_EPOCH)
                .putInt(BatchHeader.BASE_SEQUENCE, RecordBatch.NO_SEQUENCE)
                .putInt(BatchHeader.RECORD_COUNT, count);
        CRC32C crc = new CRC32C();
        crc.update(batch.position(BatchHeader.ATTRIBUTES));
        batch.putInt(BatchHeader.CRC, (int) crc.getValue());
        count = 0;
    }

    /** Sets the batches and acquired ranges in the response. No record may be added afterwards. */
    void answer(PartitionData answer) {
        answer.setRecords(build()).setAcquiredRecords(ranges);
    }

    /** Returns the batches. No record may be added afterwards. */
    MemoryRecords build() {
        endBatch();
        return MemoryRecords.readableRecords(out.flip());
    }
}
