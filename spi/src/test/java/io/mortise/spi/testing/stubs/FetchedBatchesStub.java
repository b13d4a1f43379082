// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A base for a fake {@link FetchedBatches} without aborted transactions. */
public interface FetchedBatchesStub extends FetchedBatches {
    @Override
    default @Nullable List<Partition.AbortedTransaction> abortedTransactions() {
        return null;
    }
}
