// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.ProducerIdBlock;

import java.util.concurrent.CompletableFuture;

/** Producer ids, from blocks that the metadata hands out. Any thread. */
public final class ProducerIds {
    /** There is no id at hand. */
    static final long NONE = -1;

    private final Broker broker;
    private long next;
    private int left;
    private CompletableFuture<Void> allocation = CompletableFuture.completedFuture(null);

    public ProducerIds(Broker broker) {
        this.broker = broker;
    }

    /** An id that nobody had before; fails as {@link Broker#allocateProducerIds} does. */
    public CompletableFuture<Long> take() {
        long id = poll();
        return id == NONE
                ? allocation().thenCompose(_ -> take())
                : CompletableFuture.completedFuture(id);
    }

    /** An id that nobody had before, or {@link #NONE} while a new block is on its way. */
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

    private synchronized CompletableFuture<Void> allocation() {
        return allocation;
    }

    private synchronized void use(ProducerIdBlock block) {
        next = block.first();
        left = block.count();
    }
}
