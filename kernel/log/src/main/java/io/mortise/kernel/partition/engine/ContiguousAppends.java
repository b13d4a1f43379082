// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogStorage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Appends batches that keep the offsets which they had in another log. Engines require contiguous
 * offsets, so the gaps that compaction has left are filled with empty batches.
 */
public final class ContiguousAppends {
    private ContiguousAppends() {}

    /**
     * Appends batches that begin at or after the end of a log.
     *
     * @param batches borrowed, in ascending order from position to limit
     */
    public static void append(LogStorage log, ByteBuffer batches) throws IOException {
        int at = batches.position();
        while (at < batches.limit()) {
            int end = at;
            long base = BatchHeader.baseOffset(batches, at);
            long next = base;
            int epoch = BatchHeader.leaderEpoch(batches, at);
            while (end < batches.limit()
                    && BatchHeader.baseOffset(batches, end) == next
                    && BatchHeader.leaderEpoch(batches, end) == epoch) {
                next = BatchHeader.lastOffset(batches, end) + 1;
                end += BatchHeader.sizeInBytes(batches, end);
            }
            fill(log, base, epoch);
            log.append(epoch, base, next, batches.slice(at, end - at));
            at = end;
        }
    }

    /** Appends empty batches until the log reaches the offset {@code end}. */
    public static void fill(LogStorage log, long end, int epoch) throws IOException {
        long from = log.endOffset();
        while (from < end) {
            long next = Math.min(end, from + Integer.MAX_VALUE);
            log.append(epoch, from, next, withoutRecords(from, next, epoch));
            from = next;
        }
    }

    /**
     * Returns an empty batch, like the one Kafka leaves when compaction has removed all of its
     * records.
     */
    public static ByteBuffer withoutRecords(long base, long next, int epoch) {
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
        batch.putLong(BatchHeader.BASE_OFFSET, base);
        batch.putInt(BatchHeader.LENGTH, BatchHeader.SIZE - BatchHeader.OVERHEAD);
        batch.putInt(BatchHeader.LEADER_EPOCH, epoch);
        batch.put(BatchHeader.MAGIC, (byte) 2);
        batch.putInt(BatchHeader.LAST_OFFSET_DELTA, (int) (next - base - 1));
        batch.putLong(BatchHeader.BASE_TIMESTAMP, -1);
        batch.putLong(BatchHeader.MAX_TIMESTAMP, -1);
        batch.putLong(BatchHeader.PRODUCER_ID, -1);
        batch.putShort(BatchHeader.PRODUCER_EPOCH, (short) -1);
        batch.putInt(BatchHeader.BASE_SEQUENCE, -1);
        var crc = new CRC32C();
        crc.update(batch.slice(BatchHeader.ATTRIBUTES, BatchHeader.SIZE - BatchHeader.ATTRIBUTES));
        batch.putInt(BatchHeader.CRC, (int) crc.getValue());
        return batch;
    }
}
