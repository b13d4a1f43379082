// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/** A partition as the kernel's own transactions use it. */
public interface TransactionalPartition extends Partition {
    /** Bytes of the largest value that the broker may append. */
    int maxPayloadBytes();

    /** Returns why its disk takes no more records of clients, or null if it does. */
    @Nullable String fullDisk();

    /**
     * Ends a producer's transaction in this partition. As {@link #append} otherwise.
     *
     * @param transactionVersion that the producer keeps to; from 2 on a marker raises the epoch
     */
    AppendResult endTransaction(
            TransactionMarker marker,
            int transactionVersion,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback);
}
