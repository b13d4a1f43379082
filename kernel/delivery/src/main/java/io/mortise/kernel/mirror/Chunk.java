// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.record.StoredPrefix;
import io.mortise.kernel.stream.Wire;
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
    /**
     * Wraps batches that were read from {@code offset} and are in memory. The result is valid until
     * they are closed.
     */
    static Chunk of(Partition log, long offset, FetchedBatches batches) {
        long from = Math.min(offset, batches.baseOffset());
        // A log forgets the aborted transactions below its start.
        boolean unaborted =
                log.lastStableOffset() >= batches.nextOffset()
                        && log.abortedTransactions(from, batches.nextOffset()).isEmpty()
                        && from >= log.logStartOffset();
        ByteBuf[] parts =
                batches.parts().stream()
                        .map(it -> ((FetchedBatches.Memory) it).bytes().slice())
                        .toArray(ByteBuf[]::new);
        return new Chunk(
                from, batches.nextOffset(), unaborted, Unpooled.wrappedUnmodifiableBuffer(parts));
    }

    /** Returns the part that a read of this size takes. The bodies of stubs count. */
    Chunk limitedTo(int maxBytes) {
        StoredPrefix prefix = StoredPrefix.ofRead(bytes, maxBytes);
        return prefix.storedBytes() == bytes.readableBytes()
                ? this
                : new Chunk(
                        from, prefix.nextOffset(), unaborted, bytes.slice(0, prefix.storedBytes()));
    }

    int encodedBytes() {
        return 2 * Long.BYTES + 1 + Integer.BYTES + bytes.readableBytes();
    }

    void write(ByteBuf out) {
        out.writeLong(from).writeLong(next).writeBoolean(unaborted).writeInt(bytes.readableBytes());
        Wire.putRest(out, bytes);
    }

    static Chunk read(ByteBuf in) {
        return new Chunk(
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(Wire.getBytes(in))));
    }
}
