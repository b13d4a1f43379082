// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.Standby;
import io.mortise.spi.broker.NodeResources;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One node's view of its cluster, as the admin API shows it.
 *
 * @param active the id of the active node, or -1 if none is known
 * @param firstIndex the oldest entry in this node's Raft log
 * @param checkpointIndex the last entry that this node's checkpoint covers, or -1
 * @param featureLevel the level whose formats the nodes write
 * @param toleratedFailures the number of nodes in sync beyond a majority
 * @param warnings the conditions that an operator should correct
 */
public record ClusterStatus(
        int active,
        long term,
        long firstIndex,
        long checkpointIndex,
        int featureLevel,
        int toleratedFailures,
        List<NodeStatus> members,
        List<StandbyStatus> standbys,
        List<String> warnings) {
    public ClusterStatus {
        members = List.copyOf(members);
        standbys = List.copyOf(standbys);
        warnings = List.copyOf(warnings);
    }

    ClusterStatus with(List<StandbyStatus> allStandbys, List<String> allWarnings) {
        return new ClusterStatus(
                active,
                term,
                firstIndex,
                checkpointIndex,
                featureLevel,
                toleratedFailures,
                members,
                allStandbys,
                allWarnings);
    }

    public @Nullable StandbyStatus standby(int nodeId) {
        return standbys.stream().filter(it -> it.id() == nodeId).findFirst().orElse(null);
    }

    /** Returns the role of a member or a standby. A node that is not listed is opening. */
    public String roleOf(int nodeId) {
        StandbyStatus standby = standby(nodeId);
        return members.stream()
                .filter(it -> it.id() == nodeId)
                .map(NodeStatus::role)
                .findFirst()
                .orElse(standby == null ? NodeRole.OPENING.text() : standby.role());
    }

    /** Returns true if a voter or a standby has caught up with the active node. */
    public boolean isInSync(int nodeId) {
        return members.stream().anyMatch(it -> it.id() == nodeId && it.inSync())
                || standbys.stream().anyMatch(it -> it.id() == nodeId && it.inSync());
    }

    /** Returns the passive nodes that are in sync and can take over without a replay. */
    Set<Integer> warmNodes() {
        return members.stream()
                .filter(it -> it.inSync() && Standby.WARM.text().equals(it.standby()))
                .map(NodeStatus::id)
                .collect(Collectors.toSet());
    }

    /**
     * One member of the cluster.
     *
     * @param role {@code active}, {@code passive}, {@code opening}, {@code copying} or {@code
     *     unreachable}
     * @param resources its process and disks, or null if it is unreachable or has not reported them
     * @param version the version of Mortise, or null if it is unknown
     * @param commitIndex the last entry that the member knows to be committed, or -1 if unknown
     * @param inSync true if it votes, is reachable and has recently caught up with the active node
     * @param maxFeatureLevel the highest level that it supports, or null if that is unknown
     * @param directoryId the identity of its data directory, or empty before the founding
     * @param membership {@code joining}, {@code voter} or {@code leaving}
     * @param keys the fingerprints of its cluster keys, beginning with the one that it presents
     * @param standby {@code loading}, {@code warm} or {@code cold} if it is passive, otherwise null
     */
    public record NodeStatus(
            int id,
            String address,
            String role,
            @Nullable NodeResources resources,
            @Nullable String version,
            long commitIndex,
            boolean inSync,
            @Nullable Integer maxFeatureLevel,
            String directoryId,
            String membership,
            List<String> keys,
            @Nullable String standby) {
        public boolean reachable() {
            return !role.equals(ClusterView.UNREACHABLE);
        }
    }
}
