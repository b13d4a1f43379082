// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.delivery.message.PartitionKey;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The state needed to end a producer's transactions without the producer. Guarded by its shard's
 * lock.
 */
final class ProducerTransactions {
    /** The value of {@link #committed} for a producer that has not committed a transaction. */
    static final short NONE = -1;

    /** The epoch of the last committed transaction. Each transaction has its own epoch. */
    short committed = NONE;

    /** True if the producer can no longer commit. */
    boolean over;

    /** The partitions of the last committed transaction. */
    Set<PartitionKey> committedIn = Set.of();

    /** All partitions to which the producer may have written. */
    final Set<PartitionKey> enlisted = new LinkedHashSet<>();

    ProducerTransactions copy() {
        var copy = new ProducerTransactions();
        copy.committed = committed;
        copy.over = over;
        copy.committedIn = committedIn;
        copy.enlisted.addAll(enlisted);
        return copy;
    }
}
