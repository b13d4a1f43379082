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
 * Transactions across partitions that are committed by a write to {@link Positions}. Their records
 * are committed if and only if the corresponding positions are stored. Thread-safe and
 * non-blocking.
 */
public final class Transactions {
    private final Positions positions;
    private final Supplier<CompletionStage<ProducerIdBlock>> blocks;
    private final long timeoutNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private long next;
    private int left;

    /**
     * Creates the service.
     *
     * @param blocks supplies blocks of unique producer ids
     * @param timeoutNanos the time after which an open transaction is aborted, because it blocks
     *     readers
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
     * Creates a transactional producer for a name.
     *
     * @param epoch the epoch from {@link Positions#begin}
     */
    public TransactionalProducer producer(TenantId tenant, String name, long epoch) {
        return new TransactionalProducer(this, positions, StateLog.key(tenant, name), epoch);
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Returns a new, unique producer id. */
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
