// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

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
 * What delivery borrows from the broker.
 *
 * @param buffers where batches on their way into a log are built
 * @param postings lets readers that are behind pass over what they do not want
 * @param held where delayed messages wait; null: they are appended at once, and queues alone hold
 *     them back
 * @param memory decides whether clients may create new state
 * @param order orders the appends to all partitions
 * @param readAhead keeps what readers have loaded from a disk and not used yet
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
        ReadAheadCache readAhead) {
    /** With unlimited memory. */
    public DeliveryServices(
            Topics topics,
            Security security,
            Clock clock,
            Scheduler scheduler,
            ByteBufAllocator buffers,
            Postings postings,
            @Nullable HeldMessages held) {
        this(
                topics,
                security,
                clock,
                scheduler,
                buffers,
                postings,
                held,
                MemoryBudget.UNLIMITED,
                new AppendOrder(clock),
                new ReadAheadCache(clock));
    }

    /** Without a place for delayed messages. */
    public DeliveryServices(
            Topics topics,
            Security security,
            Clock clock,
            Scheduler scheduler,
            ByteBufAllocator buffers,
            Postings postings) {
        this(topics, security, clock, scheduler, buffers, postings, null);
    }

    /** With Netty's pooled buffers. */
    public DeliveryServices(
            Topics topics, Security security, Clock clock, Scheduler scheduler, Postings postings) {
        this(topics, security, clock, scheduler, PooledByteBufAllocator.DEFAULT, postings);
    }

    /** The same with a place for delayed messages. */
    public DeliveryServices with(HeldMessages delayed) {
        return new DeliveryServices(
                topics, security, clock, scheduler, buffers, postings, delayed, memory, order,
                readAhead);
    }

    /** Returns the same services with a memory budget. */
    public DeliveryServices with(MemoryBudget budget) {
        return new DeliveryServices(
                topics, security, clock, scheduler, buffers, postings, held, budget, order,
                readAhead);
    }
}
