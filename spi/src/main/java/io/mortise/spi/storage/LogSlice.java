// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import io.mortise.spi.runtime.StorageFile;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Complete record batches that are lent to a reader. The data stays readable until {@link #close}
 * is called, even if retention, truncation or deletion removes it from the log. The reader must
 * call {@code close} exactly once, and may do so from any thread.
 */
@ConsumerType
public interface LogSlice extends AutoCloseable {
    /**
     * Returns the base offset of the first batch, or the requested offset if the slice is empty.
     */
    long baseOffset();

    /**
     * Returns the offset at which the next read should start. This is the offset after the last
     * batch or, if a gap follows that batch, any offset up to the base offset of the next batch.
     */
    long nextOffset();

    /** Returns the total size of all parts in bytes. */
    int sizeInBytes();

    /** Returns the parts in order. A batch is never split across parts. */
    List<Part> parts();

    @Override
    void close();

    /** A contiguous range of bytes. */
    sealed interface Part {
        /** Returns the length of this part in bytes. */
        int length();
    }

    /** A part that is in memory, between the position and the limit of a read-only buffer. */
    record Memory(ByteBuffer bytes) implements Part {
        @Override
        public int length() {
            return bytes.remaining();
        }
    }

    /** A part that is in a file. */
    record Region(StorageFile file, long position, int length) implements Part {}
}
