// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Validates record batches in memory. */
final class BatchChecks {
    private BatchChecks() {}

    /**
     * Returns true if index {@code at} holds a complete, well-formed batch with base offset {@code
     * offset} whose records are below offset {@code end}.
     */
    static boolean sane(ByteBuffer bytes, int at, long offset, long end) {
        int left = bytes.limit() - at;
        return left >= BatchHeader.SIZE
                && BatchHeader.sizeInBytes(bytes, at) >= BatchHeader.SIZE
                && BatchHeader.sizeInBytes(bytes, at) <= left
                && BatchHeader.magic(bytes, at) == 2
                && BatchHeader.baseOffset(bytes, at) == offset
                && BatchHeader.lastOffset(bytes, at) >= offset
                && BatchHeader.lastOffset(bytes, at) < end;
    }

    /** Returns true if the well-formed batch at index {@code at} passes its CRC. */
    static boolean passes(ByteBuffer bytes, int at, CRC32C crc) {
        crc.reset();
        int size = BatchHeader.sizeInBytes(bytes, at) - BatchHeader.ATTRIBUTES;
        crc.update(bytes.slice(at + BatchHeader.ATTRIBUTES, size));
        return (int) crc.getValue() == BatchHeader.crc(bytes, at);
    }

    /**
     * Returns the index of the next valid batch whose base offset is strictly between {@code above}
     * and {@code below}, or -1 if there is none.
     */
    static int find(ByteBuffer bytes, int from, long above, long below, CRC32C crc) {
        for (int at = from; bytes.limit() - at >= BatchHeader.SIZE; at++) {
            long base = BatchHeader.baseOffset(bytes, at);
            if (base > above
                    && base < below
                    && sane(bytes, at, base, below)
                    && passes(bytes, at, crc)) {
                return at;
            }
        }
        return -1;
    }

    /**
     * Returns true if the buffer from index {@code from} on holds exactly the offsets from {@code
     * base} to {@code end}, in valid batches.
     */
    static boolean good(ByteBuffer bytes, int from, long base, long end, CRC32C crc) {
        long next = base;
        int at = from;
        while (sane(bytes, at, next, end) && passes(bytes, at, crc)) {
            next = BatchHeader.lastOffset(bytes, at) + 1;
            at += BatchHeader.sizeInBytes(bytes, at);
        }
        return at == bytes.limit() && next == end;
    }
}
