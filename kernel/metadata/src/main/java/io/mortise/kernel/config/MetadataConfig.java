// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The section {@code metadata} of mortise.yaml, which selects how metadata is stored.
 *
 * @param clusterId 22 base64url characters, the same on every node of a group; null to use this
 *     node's own id
 * @param peers all nodes of the group, including this one; empty for the local carrier
 */
public record MetadataConfig(Carrier carrier, @Nullable String clusterId, List<Peer> peers) {
    public MetadataConfig {
        peers = List.copyOf(peers);
    }

    /** The implementations of the metadata log. */
    public enum Carrier {
        /** A log on this node's disk. */
        LOCAL,
        /** A log replicated with Apache Ratis, for two or more nodes. */
        RATIS
    }

    /** A node of the group. */
    public record Peer(int id, String host, int port) {}
}
