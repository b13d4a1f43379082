// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Makes the bytes that a crashed process wrote durable. After a failed force, the operating system
 * may treat bytes as written although they are only in memory, and a later force would skip them.
 * The bytes are therefore written again before they are forced.
 */
public final class Rewrite {
    private static final int STEP = 256 << 10;

    private Rewrite() {}

    /** Rewrites the bytes from {@code from} to {@code to} in place and forces the file. */
    public static void force(StorageFile file, long from, long to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(STEP, Math.max(0, to - from)));
        for (long at = from; at < to; at += buffer.limit()) {
            buffer.clear().limit((int) Math.min(buffer.capacity(), to - at));
            if (file.read(buffer, at) < buffer.limit()) {
                throw new CorruptLogException(
                        "file '"
                                + file.path()
                                + "' is too short: it was written up to position "
                                + to
                                + ", but ends earlier",
                        file.path(),
                        -1,
                        -1);
            }
            file.write(buffer.flip(), at);
        }
        file.force();
    }
}
