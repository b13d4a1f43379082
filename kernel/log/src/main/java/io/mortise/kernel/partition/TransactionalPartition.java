// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/** The partition operations that the kernel's own transactions need. */
public interface TransactionalPartition extends Partition {
    /** Returns the maximum size in bytes of a record value that the broker may append. */
    int maxPayloadBytes();

    /** Returns the message for clients if the partition's disk is full, and null otherwise. */
    @Nullable String fullDisk();

    /**
     * Returns the number of transaction markers from {@code from} (inclusive) to {@code to}
     * (exclusive). If the log has many markers, this is exact only for a range that covers all of
     * them.
     */
    long markersBetween(long from, long to);

    /**
     * Appends the marker that ends a producer's transaction in this partition. In all other
     * respects, behaves like {@link #append}.
     *
     * @param transactionVersion the producer's transaction protocol version; from version 2, a
     *     marker increments the producer epoch
     */
    AppendResult endTransaction(
            TransactionMarker marker,
            int transactionVersion,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback);
}
