// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.runtime.StorageFile;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * Complete record batches that are lent to a reader until it calls {@link #close}. The reader must
 * call {@code close} exactly once, and may do so from any thread.
 */
@ProviderType
public interface FetchedBatches extends AutoCloseable {
    /**
     * Returns the base offset of the first batch, which may be lower than the requested offset. If
     * there are no batches, returns the requested offset.
     */
    long baseOffset();

    /** Returns the offset at which the next read should start. */
    long nextOffset();

    /** Returns the total size of all parts in bytes, or 0 if there are no batches. */
    int sizeInBytes();

    /** Returns the parts in order. A batch is never split across parts. */
    List<Part> parts();

    /**
     * Returns the aborted transactions of a {@code STABLE} read on a broker node, which knows them
     * only for what it has read. Elsewhere it returns null, and {@link
     * Partition#abortedTransactions} has them.
     */
    @Nullable List<Partition.AbortedTransaction> abortedTransactions();

    @Override
    void close();

    /** A contiguous range of bytes. */
    sealed interface Part {
        /** Returns the length of this part in bytes. */
        int length();
    }

    /**
     * A part that is in memory, between the buffer's reader and writer index. The buffer is
     * borrowed until the batches are closed; retain it to keep it longer.
     */
    record Memory(ByteBuf bytes) implements Part {
        @Override
        public int length() {
            return bytes.readableBytes();
        }
    }

    /**
     * A part that is in a file. It can be sent by zero-copy transfer if {@link StorageFile#channel}
     * is not null.
     */
    record Region(StorageFile file, long position, int length) implements Part {}
}
