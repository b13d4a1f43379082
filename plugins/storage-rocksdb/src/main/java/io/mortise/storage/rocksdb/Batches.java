// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Validates record batches. */
final class Batches {
    private Batches() {}

    /** Rejects an append unless it consists of complete batches that continue the log. */
    static void checkAppend(String log, long logEnd, long base, long end, ByteBuffer batches) {
        long next = logEnd;
        int at = batches.position();
        if (base == next) {
            while (whole(batches, at) && BatchHeader.baseOffset(batches, at) == next) {
                next = BatchHeader.lastOffset(batches, at) + 1;
                at += BatchHeader.sizeInBytes(batches, at);
            }
        }
        if (base != logEnd || at != batches.limit() || next != end) {
            throw new IllegalArgumentException(
                    "log "
                            + log
                            + " ends at offset "
                            + logEnd
                            + " and rejects an append of offsets "
                            + base
                            + " to "
                            + end
                            + ": its batches must continue the log and fill that range, and are"
                            + " valid up to offset "
                            + next);
        }
    }

    /** Rejects batches that are incomplete, out of order or outside the range. */
    static void checkReplacement(String log, long from, long to, List<ByteBuffer> batches) {
        long next = from;
        for (ByteBuffer run : batches) {
            int at = run.position();
            while (whole(run, at)
                    && BatchHeader.baseOffset(run, at) >= next
                    && BatchHeader.lastOffset(run, at) < to) {
                next = BatchHeader.lastOffset(run, at) + 1;
                at += BatchHeader.sizeInBytes(run, at);
            }
            if (at != run.limit()) {
                throw new IllegalArgumentException(
                        "log "
                                + log
                                + ": the replacement for offsets "
                                + from
                                + " to "
                                + to
                                + " must be complete, ordered batches within that range, but is"
                                + " valid only up to offset "
                                + next);
            }
        }
    }

    private static boolean whole(ByteBuffer bytes, int at) {
        return bytes.limit() - at >= BatchHeader.SIZE
                && BatchHeader.magic(bytes, at) == 2
                && BatchHeader.sizeInBytes(bytes, at) >= BatchHeader.SIZE
                && BatchHeader.sizeInBytes(bytes, at) <= bytes.limit() - at
                && BatchHeader.lastOffset(bytes, at) >= BatchHeader.baseOffset(bytes, at);
    }

    /** Returns true if a stored value is one intact batch whose last offset matches its key. */
    static boolean sound(byte[] value, long lastOffset) {
        ByteBuffer batch = ByteBuffer.wrap(value);
        if (!whole(batch, 0)
                || BatchHeader.sizeInBytes(batch, 0) != value.length
                || BatchHeader.lastOffset(batch, 0) != lastOffset) {
            return false;
        }
        var crc = new CRC32C();
        crc.update(value, BatchHeader.ATTRIBUTES, value.length - BatchHeader.ATTRIBUTES);
        return (int) crc.getValue() == BatchHeader.crc(batch, 0);
    }
}
