// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.broker.FetchedBatches;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the bytes of a part of a fetch result, whether it is in memory or in a file. */
public final class SliceBytes {
    private SliceBytes() {}

    /** Returns a view of a part in memory, or a copy of a part in a file. */
    public static ByteBuffer of(FetchedBatches.Part part) throws IOException {
        return switch (part) {
            case FetchedBatches.Memory memory -> memory.bytes().nioBuffer();
            case FetchedBatches.Region region -> read(region);
        };
    }

    private static ByteBuffer read(FetchedBatches.Region region) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(region.length());
        while (bytes.hasRemaining()) {
            if (region.file().read(bytes, region.position() + bytes.position()) < 0) {
                throw new EOFException(
                        region.file().path()
                                + " ends before position "
                                + region.position()
                                + "+"
                                + region.length());
            }
        }
        return bytes.flip();
    }
}
