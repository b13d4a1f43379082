// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.List;

/** The result of a read from a mirror. Its parts are on the heap. */
record MirroredBatches(
        long baseOffset,
        long nextOffset,
        int sizeInBytes,
        List<Part> parts,
        List<AbortedTransaction> abortedTransactions)
        implements FetchedBatches {
    static MirroredBatches of(
            long offset, long next, List<ByteBuf> slices, List<AbortedTransaction> aborted) {
        List<Part> parts = new ArrayList<>(slices.size());
        int bytes = 0;
        for (ByteBuf slice : slices) {
            if (slice.isReadable()) {
                parts.add(new Memory(slice));
                bytes += slice.readableBytes();
            }
        }
        return new MirroredBatches(
                parts.isEmpty() ? offset : BatchFormat.baseOffset(slices.getFirst(), 0),
                next,
                bytes,
                parts,
                aborted);
    }

    @Override
    public void close() {
        // The garbage collector frees the parts.
    }
}
