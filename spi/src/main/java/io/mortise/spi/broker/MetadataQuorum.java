// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import java.util.List;

/**
 * A snapshot of one node's view of the nodes that store the metadata.
 *
 * @param leader the id of the voter that orders changes, or -1 if no leader is known
 * @param term the term, which increases with each election; 0 if a single node stores the metadata
 * @param voters the voters, ordered by id
 */
public record MetadataQuorum(int leader, long term, List<Voter> voters) {
    public MetadataQuorum {
        voters = List.copyOf(voters);
    }

    /** Returns the quorum of a node that stores the metadata alone. */
    public static MetadataQuorum alone(int node, long committed) {
        return new MetadataQuorum(node, 0, List.of(new Voter(node, committed)));
    }

    /**
     * A node that stores the metadata.
     *
     * @param committed the number of metadata log entries that the voter knows to be committed, or
     *     -1 if the local node does not know that number
     */
    public record Voter(int id, long committed) {}
}
