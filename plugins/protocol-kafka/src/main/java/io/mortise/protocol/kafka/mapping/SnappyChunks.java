// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.mapping;

import java.nio.ByteBuffer;

/**
 * Validates the chunk sizes in snappy-java's framing. That library allocates a chunk's declared
 * size before reading it, so declared sizes are first checked against the available bytes.
 */
final class SnappyChunks {
    /** The magic bytes of the framing: 0x82 "SNAPPY" 0x00. */
    private static final long MAGIC = 0x82534e4150505900L;

    private static final int HEADER_BYTES = 16;

    /**
     * An upper bound on the compression ratio, with a margin. Snappy's densest element encodes 64
     * bytes in 3.
     */
    private static final int MAX_RATIO = 32;

    private SnappyChunks() {}

    /**
     * Returns true if every chunk fits between the buffer's position and limit and declares a
     * possible uncompressed size.
     */
    static boolean plausible(ByteBuffer records) {
        ByteBuffer in = records.duplicate();
        if (in.remaining() < HEADER_BYTES || in.getLong(in.position()) != MAGIC) {
            return plausible(in, in.remaining());
        }
        in.position(in.position() + HEADER_BYTES);
        while (in.remaining() >= Integer.BYTES) {
            int size = in.getInt();
            if (size < 0 || size > in.remaining() || !plausible(in, size)) {
                return false;
            }
            in.position(in.position() + size);
        }
        return !in.hasRemaining();
    }

    private static boolean plausible(ByteBuffer in, int chunkBytes) {
        long declared = 0;
        for (int i = 0; i < Math.min(5, chunkBytes); i++) {
            byte next = in.get(in.position() + i);
            declared |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return declared <= (long) MAX_RATIO * chunkBytes;
            }
        }
        return false;
    }
}
