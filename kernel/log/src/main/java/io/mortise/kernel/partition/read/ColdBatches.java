// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.read;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A read result with batches from the object store. They are copied, so it keeps no block on the
 * heap.
 */
final class ColdBatches implements FetchedBatches {
    private final ByteBufAllocator allocator;
    private final Registration reservation;
    private final List<FetchedBatches.Memory> parts = new ArrayList<>();
    private long baseOffset;
    private long nextOffset;
    private int sizeInBytes;

    /** Creates an empty result that owns the reservation of its memory. */
    ColdBatches(ByteBufAllocator allocator, Registration reservation) {
        this.allocator = allocator;
        this.reservation = reservation;
    }

    /** Appends a copy of one or more batches. */
    void add(ByteBuffer batches) {
        if (parts.isEmpty()) {
            baseOffset = BatchHeader.baseOffset(batches, batches.position());
        }
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeInBytes(batches, at)) {
            nextOffset = BatchHeader.lastOffset(batches, at) + 1;
        }
        int length = batches.remaining();
        parts.add(
                new FetchedBatches.Memory(
                        allocator.directBuffer(length, length).writeBytes(batches.duplicate())));
        sizeInBytes += length;
    }

    /**
     * Ends the reservation once the reader knows the size, and accounts for it. Otherwise a reader
     * that keeps one result while it waits for another could wait for itself.
     */
    void handedOver() {
        reservation.close();
    }

    @Override
    public long baseOffset() {
        return baseOffset;
    }

    @Override
    public long nextOffset() {
        return nextOffset;
    }

    @Override
    public int sizeInBytes() {
        return sizeInBytes;
    }

    @Override
    public List<FetchedBatches.Part> parts() {
        return Collections.unmodifiableList(parts);
    }

    @Override
    public @Nullable List<Partition.AbortedTransaction> abortedTransactions() {
        return null;
    }

    @Override
    public void close() {
        parts.forEach(it -> it.bytes().release());
        reservation.close();
    }
}
