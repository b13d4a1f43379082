// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * This node's settings for the metadata group.
 *
 * @param directory the directory for the group's files, which is created if it is missing
 * @param clusterId 22 base64url characters that identify the group
 * @param nodeId this node's id, which must be among {@code peers}
 * @param peers all nodes of the group, the same on every node
 * @param electionMinMillis the minimum time without a leader's message before a follower starts an
 *     election
 * @param patienceMillis how long a proposal is retried before it fails
 */
public record RatisSettings(
        Path directory,
        String clusterId,
        int nodeId,
        List<Peer> peers,
        int electionMinMillis,
        int electionMaxMillis,
        int patienceMillis) {
    /** A node of the group. */
    public record Peer(int id, String host, int port) {}

    public RatisSettings {
        peers = List.copyOf(peers);
        if (peers.stream().noneMatch(peer -> peer.id() == nodeId)) {
            throw new IllegalArgumentException(
                    "node " + nodeId + " is not among the peers " + peers);
        }
    }

    /** Returns settings whose timeouts tolerate the pauses of a busy machine. */
    public static RatisSettings of(Path directory, String clusterId, int nodeId, List<Peer> peers) {
        return new RatisSettings(directory, clusterId, nodeId, peers, 1_000, 2_000, 8_000);
    }

    Peer self() {
        return peers.stream().filter(peer -> peer.id() == nodeId).findFirst().orElseThrow();
    }

    /** Returns true if this node has the lowest id, and so provides a new group's initial state. */
    boolean founder() {
        return peers.stream().min(Comparator.comparingInt(Peer::id)).orElseThrow().id() == nodeId;
    }
}
