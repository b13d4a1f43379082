// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.replication.ReplicaCopy;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The other nodes as the sources of a copy, reached over the peer link. Thread-safe. */
final class PeerSources implements ReplicaCopy.Sources {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Members members;
    private final BooleanSupplier hasCompleteData;
    private final Map<String, PeerClient> clients = new ConcurrentHashMap<>();

    /**
     * Creates the sources.
     *
     * @param hasCompleteData returns true if this node is a standby that could be promoted
     */
    PeerSources(Members members, BooleanSupplier hasCompleteData) {
        this.hasCompleteData = hasCompleteData;
        this.members = members;
    }

    /** Prefers nodes without damage, and among those the one that has applied the most. */
    @Override
    public List<Integer> candidates() {
        if (members.known().isStandby() && defersToOtherStandby()) {
            return List.of();
        }
        return members.peers().stream()
                .filter(it -> it.reachable() && it.report() != null && report(it).copy() == null)
                .filter(it -> members.known().roster().hasVoter(it.nodeId()))
                .sorted(
                        Comparator.comparing((PeerStatus it) -> report(it).damage() != null)
                                .thenComparingLong(it -> -report(it).appliedIndex()))
                .map(PeerStatus::nodeId)
                .toList();
    }

    /** A standby cannot be promoted while it copies, so two of them take turns. */
    private boolean defersToOtherStandby() {
        for (PeerStatus other : members.standbys()) {
            NodeReport report = other.currentReport();
            if (report != null && report.ofStandby() != null && hasCompleteData.getAsBoolean()) {
                boolean goesFirst =
                        other.nodeId() < members.known().self().nodeId()
                                && !report.role().isInGroup();
                if (goesFirst || report.ofStandby().copying()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static NodeReport report(PeerStatus peer) {
        return Objects.requireNonNull(peer.report());
    }

    @Override
    public byte[] call(int nodeId, byte[] request) {
        // The status requests have verified that this address belongs to the same member.
        Member member = members.known().roster().find(nodeId);
        if (member == null
                || members.peers().stream()
                        .noneMatch(it -> it.nodeId() == nodeId && it.reachable())) {
            throw new RefusedException(Reason.BUSY, "it is unreachable");
        }
        try {
            return clients.computeIfAbsent(
                            member.address(),
                            _ -> members.link().client(member.host(), member.port() + 1, TIMEOUT))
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
