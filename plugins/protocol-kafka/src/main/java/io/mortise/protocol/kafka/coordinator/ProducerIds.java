// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.ProducerIdBlock;

import java.util.concurrent.CompletableFuture;

/** Allocates producer ids from blocks that are reserved in the cluster metadata. Thread-safe. */
public final class ProducerIds {
    /** Returned by {@link #poll} when no id is available. */
    static final long NONE = -1;

    private final Broker broker;
    private long next;
    private int left;
    private CompletableFuture<Void> allocation = CompletableFuture.completedFuture(null);

    public ProducerIds(Broker broker) {
        this.broker = broker;
    }

    /**
     * Returns an unused producer id. The future fails if {@link Broker#allocateProducerIds} fails.
     */
    public CompletableFuture<Long> take() {
        long id = poll();
        return id == NONE
                ? allocation().thenCompose(_ -> take())
                : CompletableFuture.completedFuture(id);
    }

    /** Returns an unused producer id, or {@link #NONE} while a new block is being allocated. */
    synchronized long poll() {
        if (left == 0 && allocation.isDone()) {
            allocation = broker.allocateProducerIds().thenAccept(this::use).toCompletableFuture();
        }
        if (left == 0) {
            return NONE;
        }
        left--;
        return next++;
    }

    /** See {@link Broker#lastLoss}. */
    long firstIntact() {
        return broker.lastLoss().firstIntactProducerId();
    }

    private synchronized CompletableFuture<Void> allocation() {
        return allocation;
    }

    private synchronized void use(ProducerIdBlock block) {
        next = block.first();
        left = block.count();
    }
}
