// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.member.StatusResponse.Summary;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.NodeJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collection;

/** Asks the other nodes once for their roles, without answering as a node. */
public final class ActiveNodeSearch {

    private ActiveNodeSearch() {}

    /** Returns a node that reports to be active, or null. Blocks. */
    public static @Nullable Peer find(Collection<Peer> peers, @Nullable ClusterKey key)
            throws IOException {
        try (PeerLink link = PeerLink.outbound(key)) {
            for (Peer peer : peers) {
                byte[] response =
                        link.client(peer.host(), peer.port() + 1)
                                .request(FrameKind.STATUS, new byte[0])
                                .exceptionally(_ -> new byte[0])
                                .toCompletableFuture()
                                .join();
                Summary.Report report =
                        response.length == 0
                                ? null
                                : NodeJson.read(response, Summary.class).report();
                if (report != null && report.role() == NodeRole.ACTIVE) {
                    return peer;
                }
            }
            return null;
        }
    }
}
