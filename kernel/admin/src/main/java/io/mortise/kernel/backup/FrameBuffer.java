// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import java.nio.ByteBuffer;

/**
 * The memory for one frame of a backup at a time. A new buffer for each frame would make the heap
 * grow by hundreds of megabytes, which delays the broker's clients. Not thread-safe.
 */
final class FrameBuffer {
    private ByteBuffer memory = ByteBuffer.allocate(0);

    /** Returns a buffer of exactly this capacity, which is valid until the next call. */
    ByteBuffer borrow(int length) {
        if (length > memory.capacity()) {
            memory = ByteBuffer.allocate(length);
        }
        return memory.slice(0, length);
    }
}
