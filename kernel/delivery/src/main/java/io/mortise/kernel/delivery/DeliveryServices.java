// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.message.DecompressedBatches;
import io.mortise.kernel.delivery.read.ReadAheadCache;
import io.mortise.kernel.postings.Postings;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

/**
 * The broker services that delivery depends on.
 *
 * @param buffers allocates the buffers in which batches are built
 * @param postings lets lagging readers skip records that their filters cannot match
 * @param held stores delayed messages; if null, they are appended immediately and only queues delay
 *     them
 * @param memory decides whether clients may create new state
 * @param order orders the appends to all partitions
 * @param readAhead caches batches that readers have loaded from disk and not used yet
 * @param decompressed caches the records of compressed batches in which readers have stopped
 * @param storageQuota decides whether the clients of a tenant may store more messages
 * @param filters summarizes the filters of all event loops
 */
public record DeliveryServices(
        Topics topics,
        Security security,
        Clock clock,
        Scheduler scheduler,
        ByteBufAllocator buffers,
        Postings postings,
        @Nullable HeldMessages held,
        MemoryBudget memory,
        AppendOrder order,
        ReadAheadCache readAhead,
        DecompressedBatches decompressed,
        StorageQuota storageQuota,
        SubscribedFilters filters) {
    /** Creates the services with new caches and no store for delayed messages. */
    public DeliveryServices(
            Topics topics,
            Security security,
            Clock clock,
            Scheduler scheduler,
            ByteBufAllocator buffers,
            Postings postings,
            MemoryBudget memory,
            StorageQuota storageQuota) {
        this(
                topics,
                security,
                clock,
                scheduler,
                buffers,
                postings,
                null,
                memory,
                new AppendOrder(clock),
                new ReadAheadCache(clock),
                new DecompressedBatches(clock),
                storageQuota,
                new SubscribedFilters());
    }

    /** Creates the services with an unlimited memory budget and no quota. */
    public DeliveryServices(
            Topics topics,
            Security security,
            Clock clock,
            Scheduler scheduler,
            ByteBufAllocator buffers,
            Postings postings) {
        this(
                topics,
                security,
                clock,
                scheduler,
                buffers,
                postings,
                MemoryBudget.UNLIMITED,
                StorageQuota.NONE);
    }

    /** Creates the services with Netty's pooled allocator, and without limits. */
    public DeliveryServices(
            Topics topics, Security security, Clock clock, Scheduler scheduler, Postings postings) {
        this(topics, security, clock, scheduler, PooledByteBufAllocator.DEFAULT, postings);
    }

    /** Returns the same services with a store for delayed messages. */
    public DeliveryServices with(HeldMessages delayed) {
        return new DeliveryServices(
                topics,
                security,
                clock,
                scheduler,
                buffers,
                postings,
                delayed,
                memory,
                order,
                readAhead,
                decompressed,
                storageQuota,
                filters);
    }
}
