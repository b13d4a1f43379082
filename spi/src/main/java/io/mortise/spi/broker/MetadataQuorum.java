// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import java.util.List;

/**
 * The nodes that keep the metadata, as one of them knows it at a moment.
 *
 * @param leader id of the voter that orders changes; -1 if none is known
 * @param term grows with each election; 0 where one node has the metadata alone
 * @param voters in order of id
 */
public record MetadataQuorum(int leader, long term, List<Voter> voters) {
    public MetadataQuorum {
        voters = List.copyOf(voters);
    }

    /** Of a node that has the metadata alone. */
    public static MetadataQuorum alone(int node, long committed) {
        return new MetadataQuorum(node, 0, List.of(new Voter(node, committed)));
    }

    /**
     * A node that keeps the metadata.
     *
     * @param committed how many entries of the metadata's log it knows to be committed; -1 if that
     *     is not known here
     */
    public record Voter(int id, long committed) {}
}
