// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.read;

import io.mortise.kernel.record.BatchStub;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogSlice;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;

/**
 * Visits the batch headers of a slice without reading the bodies of large batches, which the engine
 * has already verified.
 */
public final class HeaderWalk {
    private static final int WINDOW_BYTES = 32 << 10;

    /** The size at which copying a batch costs about as much as one more system call. */
    private static final int LARGE_BATCH_BYTES = 8 << 10;

    private HeaderWalk() {}

    /**
     * Visits each batch of {@code part} in order. May block.
     *
     * @param visitor receives a borrowed buffer and the index of a batch header in it; for a
     *     control batch or a stub, the buffer contains the whole batch
     */
    public static void over(LogSlice.Part part, ObjIntConsumer<ByteBuffer> visitor)
            throws IOException {
        switch (part) {
            case LogSlice.Memory memory -> inMemory(memory.bytes().duplicate(), visitor);
            case LogSlice.Region region -> inFile(region, visitor);
        }
    }

    private static void inMemory(ByteBuffer batches, ObjIntConsumer<ByteBuffer> visitor) {
        int at = batches.position();
        while (at < batches.limit()) {
            visitor.accept(batches, at);
            at += BatchHeader.sizeInBytes(batches, at);
        }
    }

    private static void inFile(LogSlice.Region region, ObjIntConsumer<ByteBuffer> visitor)
            throws IOException {
        int from = 0;
        int size = LARGE_BATCH_BYTES;
        while (from < region.length()) {
            int wanted = size < LARGE_BATCH_BYTES ? WINDOW_BYTES : BatchHeader.SIZE;
            ByteBuffer window = SliceBytes.of(region, from, wanted);
            int at = 0;
            do {
                size = BatchHeader.sizeInBytes(window, at);
                boolean control = (BatchHeader.attributes(window, at) & BatchHeader.CONTROL) != 0;
                if ((control || BatchStub.isStub(window, at)) && at + size > window.limit()) {
                    visitor.accept(SliceBytes.of(region, from + at, size), 0);
                } else {
                    visitor.accept(window, at);
                }
                at += size;
            } while (at + BatchHeader.SIZE <= window.limit());
            from += at;
        }
    }
}
