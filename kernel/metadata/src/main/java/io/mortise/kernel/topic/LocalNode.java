// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.kernel.metadata.PartitionEntry;

/**
 * Identifies this node in the partition map. Other code calls {@link
 * io.mortise.spi.broker.Topic#ledHere} to find out whether this node leads a partition, or a shard
 * and its state.
 */
record LocalNode(int id) {
    boolean leads(PartitionEntry partition) {
        return partition.leader() == id || partition.leader() == PartitionEntry.ACTIVE_NODE;
    }

    /** Returns a row of the partition map with this node in place of the active one. */
    PartitionEntry resolve(PartitionEntry row) {
        return row.leader() == PartitionEntry.ACTIVE_NODE
                ? new PartitionEntry(row.partition(), id, id, row.shard(), row.leaderEpoch())
                : row;
    }
}
