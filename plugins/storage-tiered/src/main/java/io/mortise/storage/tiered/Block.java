// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Consecutive batches in a data object, which are downloaded and verified together.
 *
 * @param key the object's key
 * @param baseOffset the end of the previous block, or the first offset of the object
 */
record Block(
        String key,
        int position,
        int length,
        long baseOffset,
        long endOffset,
        long maxTimestamp,
        int crc) {
    static int crcOf(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    boolean matches(ByteBuffer bytes) {
        return bytes.remaining() == length && crcOf(bytes) == crc;
    }
}
