// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.ProducerIdBlock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Transactions over several partitions that are committed by a write to {@link Positions}: what was
 * written counts exactly if the positions behind it are there. Any thread; nothing blocks.
 */
public final class Transactions {
    private final Positions positions;
    private final Supplier<CompletionStage<ProducerIdBlock>> blocks;
    private final long timeoutNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private long next;
    private int left;

    /**
     * @param blocks producer ids that nobody else has
     * @param timeoutNanos a transaction that is open for longer is aborted: it holds readers back
     */
    public Transactions(
            Positions positions,
            Supplier<CompletionStage<ProducerIdBlock>> blocks,
            long timeoutNanos) {
        this.positions = positions;
        this.blocks = blocks;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Writes on behalf of a name.
     *
     * @param epoch that {@link Positions#begin} gave
     */
    public TransactionalProducer producer(TenantId tenant, String name, long epoch) {
        return new TransactionalProducer(this, positions, StateLog.key(tenant, name), epoch);
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** One that nobody else has. */
    public CompletionStage<Long> producerId() {
        lock.lock();
        try {
            if (left > 0) {
                left--;
                return CompletableFuture.completedFuture(next++);
            }
        } finally {
            lock.unlock();
        }
        return blocks.get().thenApply(this::first);
    }

    private long first(ProducerIdBlock block) {
        lock.lock();
        try {
            next = block.first() + 1;
            left = block.count() - 1;
        } finally {
            lock.unlock();
        }
        return block.first();
    }
}
