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
 */
record LogBounds(long number, long start, long base, long end) {
    private static final int SIZE = 4 * Long.BYTES;

    byte[] encode() {
        return ByteBuffer.allocate(SIZE)
                .putLong(number)
                .putLong(start)
                .putLong(base)
                .putLong(end)
                .array();
    }

    static LogBounds decode(byte[] value) {
        ByteBuffer from = ByteBuffer.wrap(value);
        return new LogBounds(from.getLong(), from.getLong(), from.getLong(), from.getLong());
    }
}
