// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.ring;

import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The result of a read at an offset where no batch is visible yet. */
public record EmptyBatches(long baseOffset) implements FetchedBatches {
    @Override
    public long nextOffset() {
        return baseOffset;
    }

    @Override
    public int sizeInBytes() {
        return 0;
    }

    @Override
    public List<Part> parts() {
        return List.of();
    }

    @Override
    public void close() {
        // There are no resources to release.
    }

    @Override
    public @Nullable List<Partition.AbortedTransaction> abortedTransactions() {
        return null;
    }
}
