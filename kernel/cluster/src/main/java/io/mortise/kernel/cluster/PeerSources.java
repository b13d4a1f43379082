// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.replication.ReplicaCopy;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/** The other nodes as the sources of a copy, reached over the peer link. Thread-safe. */
final class PeerSources implements ReplicaCopy.Sources {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Members members;
    private final Map<Integer, PeerClient> clients = new HashMap<>();

    PeerSources(Members members, List<Peer> peers) {
        this.members = members;
        for (Peer peer : peers) {
            clients.put(peer.id(), members.link().client(peer.host(), peer.port() + 1, TIMEOUT));
        }
    }

    /** Prefers nodes without damage, and among those the one that has applied the most. */
    @Override
    public List<Integer> candidates() {
        return members.peers().stream()
                .filter(it -> it.reachable() && it.report() != null && report(it).copy() == null)
                .sorted(
                        Comparator.comparing((PeerStatus it) -> report(it).damage() != null)
                                .thenComparingLong(it -> -report(it).appliedIndex()))
                .map(PeerStatus::nodeId)
                .toList();
    }

    private static NodeReport report(PeerStatus peer) {
        return Objects.requireNonNull(peer.report());
    }

    @Override
    public byte[] call(int nodeId, byte[] request) {
        // The status requests have verified that this address belongs to the same member.
        if (members.peers().stream().noneMatch(it -> it.nodeId() == nodeId && it.reachable())) {
            throw new RefusedException(Reason.BUSY, "it is unreachable");
        }
        try {
            return Objects.requireNonNull(clients.get(nodeId))
                    .request(FrameKind.COPY, request)
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException failed) {
            throw new RefusedException(
                    Reason.BUSY,
                    String.valueOf(
                            Objects.requireNonNullElse(failed.getCause(), failed).getMessage()));
        }
    }

    /** Fails a request in progress. */
    void disconnect() {
        clients.values().forEach(PeerClient::disconnect);
    }
}
