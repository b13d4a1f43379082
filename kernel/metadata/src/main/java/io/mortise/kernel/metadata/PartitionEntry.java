// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

/**
 * One row of the partition map.
 *
 * @param leader the node that sequences and stores the partition's records, or {@link #ACTIVE_NODE}
 * @param server the node that is advertised to clients; the leader on a single node
 * @param shard the shard, which is fixed at creation; see {@link Shards}
 * @param leaderEpoch increases with every new leadership
 */
public record PartitionEntry(int partition, int leader, int server, int shard, int leaderEpoch) {
    /**
     * The leader and server of a replicated partition. The Raft group elects the actual node, so it
     * is never stored. A single node that is restored from a cluster's backup leads it, too.
     */
    public static final int ACTIVE_NODE = -1;
}
