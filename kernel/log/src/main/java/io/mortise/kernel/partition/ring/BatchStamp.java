// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.ring;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes the base offset, leader epoch and log append time into batch headers. Guarded by the
 * partition's lock.
 */
public final class BatchStamp {
    private final CRC32C crc = new CRC32C();

    /**
     * Assigns offsets to the batches between the byte positions {@code from} and {@code to}. The
     * checksum does not cover the base offset and leader epoch, so only a log append time or a
     * timestamp from the future requires a new checksum.
     *
     * @param timeMillis the log append time, or -1 if the records keep their own timestamps
     * @return the offset after the last record
     */
    public long stamp(
            RingChunk chunk,
            int from,
            int to,
            long baseOffset,
            int leaderEpoch,
            long timeMillis,
            long nowMillis) {
        ByteBuffer view = chunk.view;
        long next = baseOffset;
        for (int at = from; at < to; ) {
            int size = BatchHeader.sizeInBytes(view, at);
            view.putLong(at + BatchHeader.BASE_OFFSET, next);
            view.putInt(at + BatchHeader.LEADER_EPOCH, leaderEpoch);
            if (timeMillis >= 0) {
                stampTime(view, at, size, timeMillis);
            } else if (BatchHeader.maxTimestamp(view, at) > nowMillis) {
                addAttribute(view, at, size, BatchFormat.TIMESTAMP_AHEAD);
            }
            chunk.index(at, next);
            next = BatchHeader.lastOffset(view, at) + 1;
            at += size;
        }
        return next;
    }

    private void stampTime(ByteBuffer view, int at, int size, long timeMillis) {
        view.putLong(at + BatchHeader.MAX_TIMESTAMP, timeMillis);
        addAttribute(view, at, size, BatchHeader.LOG_APPEND_TIME);
    }

    private void addAttribute(ByteBuffer view, int at, int size, int bit) {
        view.putShort(
                at + BatchHeader.ATTRIBUTES, (short) (BatchHeader.attributes(view, at) | bit));
        crc.reset();
        crc.update(view.slice(at + BatchHeader.ATTRIBUTES, size - BatchHeader.ATTRIBUTES));
        view.putInt(at + BatchHeader.CRC, (int) crc.getValue());
    }
}
