// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.read;

import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.LogSlice;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Returns the bytes of a part of a read result, whether in memory or in a file. May block. */
public final class SliceBytes {
    private SliceBytes() {}

    public static ByteBuffer of(LogSlice.Part part) throws IOException {
        return switch (part) {
            case LogSlice.Memory memory -> memory.bytes().duplicate();
            case LogSlice.Region region -> read(region.file(), region.position(), region.length());
        };
    }

    /** Reads at most {@code maxBytes} of a file region, starting {@code from} bytes into it. */
    static ByteBuffer of(LogSlice.Region region, int from, int maxBytes) throws IOException {
        int length = Math.min(maxBytes, region.length() - from);
        return read(region.file(), region.position() + from, length);
    }

    public static ByteBuffer of(FetchedBatches.Part part) throws IOException {
        return switch (part) {
            case FetchedBatches.Memory memory -> memory.bytes().nioBuffer();
            case FetchedBatches.Region region ->
                    read(region.file(), region.position(), region.length());
        };
    }

    private static ByteBuffer read(StorageFile file, long position, int length) throws IOException {
        return read(file, position, ByteBuffer.allocate(length));
    }

    /** Copies a part into a buffer that has exactly its size. */
    public static void copy(LogSlice.Part part, ByteBuffer target) throws IOException {
        switch (part) {
            case LogSlice.Memory memory -> target.put(memory.bytes().duplicate());
            case LogSlice.Region region -> read(region.file(), region.position(), target);
        }
    }

    private static ByteBuffer read(StorageFile file, long position, ByteBuffer bytes)
            throws IOException {
        while (bytes.hasRemaining()) {
            if (file.read(bytes, position + bytes.position()) < 0) {
                throw new EOFException(
                        file.path()
                                + " is shorter than the expected "
                                + (position + bytes.limit())
                                + " bytes");
            }
        }
        return bytes.flip();
    }
}
