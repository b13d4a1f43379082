// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;

import java.util.Locale;

/**
 * A member of the cluster: a node together with its data directory.
 *
 * @param directoryId the random identity of that directory, or empty while it is unknown
 * @param port the port of Raft traffic; the peer link uses the next one
 */
public record Member(int nodeId, String directoryId, String host, int port, Membership membership) {
    public MemberId id() {
        return new MemberId(nodeId, directoryId);
    }

    public String address() {
        return ClusterConfig.address(host, port);
    }

    public Member with(Membership other) {
        return new Member(nodeId, directoryId, host, port, other);
    }

    static Member of(Peer peer, String directoryId, Membership membership) {
        return new Member(peer.id(), directoryId, peer.host(), peer.port(), membership);
    }

    /** Returns the node as it is written in {@code cluster.peers}, in lower case. */
    String listing() {
        return listing(peer());
    }

    static String listing(Peer peer) {
        return ClusterConfig.format(peer).toLowerCase(Locale.ROOT);
    }

    Peer peer() {
        return new Peer(nodeId, host, port);
    }
}
