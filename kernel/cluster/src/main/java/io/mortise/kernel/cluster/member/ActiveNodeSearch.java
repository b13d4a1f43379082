// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.StatusResponse.Summary;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.NodeJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collection;
import java.util.Set;

/** Asks the other nodes once for their roles, without answering as a node. */
public final class ActiveNodeSearch {

    private ActiveNodeSearch() {}

    /**
     * Returns a node that reports to be active, or null. Blocks.
     *
     * @param founders identify the group; none stand for any
     */
    public static @Nullable Peer find(
            Collection<Peer> peers, Set<MemberId> founders, @Nullable ClusterKey key)
            throws IOException {
        try (PeerLink link = PeerLink.outbound(key)) {
            for (Peer peer : peers) {
                byte[] response =
                        link.client(peer.host(), peer.port() + 1)
                                .request(FrameKind.STATUS, new byte[0])
                                .exceptionally(_ -> new byte[0])
                                .toCompletableFuture()
                                .join();
                if (response.length > 0
                        && isActive(NodeJson.read(response, Summary.class), founders)) {
                    return peer;
                }
            }
            return null;
        }
    }

    private static boolean isActive(Summary node, Set<MemberId> founders) {
        return node.report() != null
                && node.report().role() == NodeRole.ACTIVE
                && (founders.isEmpty()
                        || node.members() == null
                        || KnownMembers.ids(node.members()).equals(founders));
    }
}
