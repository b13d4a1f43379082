// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.storage.segment.file.CommitFile;
import io.mortise.storage.segment.file.Frame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * A buffer for batches of one extent that wait to be written at the end of their round. It leaves
 * room for a frame header before the batches, so that they are copied only once. The writer fills
 * it under the log's lock, and readers read from it until it is written.
 */
final class Chunk {
    final ByteBuffer buffer;
    @Nullable Extent extent;
    int position;
    int length;
    long base;
    long end;
    int epoch;
    @Nullable CommitFile file;
    long filePosition;

    Chunk(int capacity) {
        buffer = ByteBuffer.allocateDirect(Frame.SIZE + capacity);
    }

    void begin(Extent newExtent, int newPosition, long newBase) {
        buffer.clear();
        extent = newExtent;
        position = newPosition;
        length = 0;
        base = newBase;
        end = newBase;
        file = null;
    }

    boolean takes(Extent candidate, int bytes) {
        return extent == candidate && bytes <= buffer.capacity() - Frame.SIZE - length;
    }

    void append(ByteBuffer batches, int newEpoch, long newEnd) {
        int bytes = batches.remaining();
        buffer.put(Frame.SIZE + length, batches, batches.position(), bytes);
        length += bytes;
        epoch = newEpoch;
        end = newEnd;
    }

    /** Returns the buffer, with position and limit set to the batches without the frame header. */
    ByteBuffer payload() {
        return buffer.limit(Frame.SIZE + length).position(Frame.SIZE);
    }
}
