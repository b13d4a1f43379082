// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.link.Wire;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Consecutive committed batches of a partition. Immutable.
 *
 * @param from the first offset that it covers, which precedes the first batch at a gap
 * @param unaborted true if none of the records is aborted or can be
 */
record Chunk(long from, long next, boolean unaborted, ByteBuf bytes) {
    /** Writes batches that were read from {@code offset} and are in memory. */
    static void write(ByteBuf out, Partition log, long offset, FetchedBatches batches) {
        long from = Math.min(offset, batches.baseOffset());
        // A log forgets the aborted transactions below its start.
        boolean unaborted =
                log.lastStableOffset() >= batches.nextOffset()
                        && log.abortedTransactions(from, batches.nextOffset()).isEmpty()
                        && from >= log.logStartOffset();
        out.writeLong(from)
                .writeLong(batches.nextOffset())
                .writeBoolean(unaborted)
                .writeInt(batches.sizeInBytes());
        for (FetchedBatches.Part part : batches.parts()) {
            out.writeBytes(((FetchedBatches.Memory) part).bytes().duplicate());
        }
    }

    static Chunk read(ByteBuf in) {
        return new Chunk(
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(Wire.getBytes(in))));
    }
}
