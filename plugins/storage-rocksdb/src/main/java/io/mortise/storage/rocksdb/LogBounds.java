// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import java.nio.ByteBuffer;

/**
 * The stored metadata of a log.
 *
 * @param number the number that identifies the log in keys
 * @param start the first offset that can be read
 * @param base the base offset of the first extent
 * @param end the end offset, unless later batches exist, in which case the log ends after them
 * @param exactEnd true if every append updates {@code end}. Releases up to 0.6.0 did not
 */
record LogBounds(long number, long start, long base, long end, boolean exactEnd) {
    private static final int SIZE = 4 * Long.BYTES + 1;

    LogBounds(long number, long start, long base, long end) {
        this(number, start, base, end, true);
    }

    byte[] encode() {
        return ByteBuffer.allocate(SIZE)
                .putLong(number)
                .putLong(start)
                .putLong(base)
                .putLong(end)
                .put((byte) (exactEnd ? 1 : 0))
                .array();
    }

    static LogBounds decode(byte[] value) {
        ByteBuffer from = ByteBuffer.wrap(value);
        return new LogBounds(
                from.getLong(),
                from.getLong(),
                from.getLong(),
                from.getLong(),
                from.hasRemaining() && from.get() == 1);
    }
}
