// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.broker.Broker.ProducerIdBlock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Allocates blocks of producer ids. Keeps one block in reserve, so that a new producer can start
 * while the metadata is unavailable. Thread-safe.
 */
final class ProducerIds {
    private final Metadata metadata;
    private @Nullable ProducerIdBlock reserve;
    private boolean fetching;

    ProducerIds(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the reserved block, or else a new one from the metadata, and refills the reserve. */
    CompletionStage<ProducerIdBlock> allocate() {
        ProducerIdBlock ready = takeReserve();
        if (ready != null) {
            refillReserve();
            return CompletableFuture.completedFuture(ready);
        }
        return metadata.allocateProducerIds()
                .whenComplete(
                        (block, _) -> {
                            if (block != null) {
                                refillReserve();
                            }
                        });
    }

    private synchronized @Nullable ProducerIdBlock takeReserve() {
        ProducerIdBlock taken = reserve;
        reserve = null;
        return taken;
    }

    /** Fetches a reserve block asynchronously, unless there is one or a fetch is in progress. */
    void refillReserve() {
        synchronized (this) {
            if (fetching || reserve != null) {
                return;
            }
            fetching = true;
        }
        metadata.allocateProducerIds().whenComplete((block, _) -> fetched(block));
    }

    private synchronized void fetched(@Nullable ProducerIdBlock block) {
        fetching = false;
        reserve = block;
    }
}
