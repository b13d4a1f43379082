// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.spi.broker.HeldMessage;

import java.util.Comparator;

/** What is in memory of one held message. */
final class Entry {
    /** The order in which they are appended. */
    static final Comparator<Entry> BY_DUE_TIME =
            Comparator.<Entry>comparingLong(it -> it.dueMillis).thenComparingLong(it -> it.id);

    /** Also the offset of its record in the log of held messages. */
    final long id;

    final String owner;
    final PartitionKey partition;
    final int bytes;
    final boolean brokerBuilt;
    long dueMillis;

    /** Whether the log has a decision on it. */
    boolean decided;

    /** Whether it is on its way into its partition: too late to cancel. */
    boolean leaving;

    Entry(long id, String owner, PartitionKey partition, int bytes, HeldMessage message) {
        this.id = id;
        this.owner = owner;
        this.partition = partition;
        this.bytes = bytes;
        this.brokerBuilt = message.brokerBuilt();
        this.dueMillis = message.dueMillis();
    }

    boolean undecided() {
        return dueMillis == HeldMessage.UNDECIDED;
    }
}
