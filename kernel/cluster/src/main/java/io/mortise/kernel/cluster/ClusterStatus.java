// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One node's view of its cluster, as the admin API shows it.
 *
 * @param active the id of the active node, or -1 if none is known
 * @param firstIndex the oldest entry in this node's Raft log
 * @param checkpointIndex the last entry that this node's checkpoint covers, or -1
 * @param warnings the conditions that an operator should correct
 */
public record ClusterStatus(
        int active,
        long term,
        long firstIndex,
        long checkpointIndex,
        List<NodeStatus> members,
        List<String> warnings) {
    public ClusterStatus {
        members = List.copyOf(members);
        warnings = List.copyOf(warnings);
    }

    /**
     * One member of the cluster.
     *
     * @param role {@code active}, {@code passive}, {@code opening}, {@code copying} or {@code
     *     unreachable}
     * @param version the version of Mortise, or null if it is unknown
     * @param commitIndex the last entry that the member knows to be committed, or -1 if unknown
     * @param inSync true if it is reachable and has recently caught up with the active node
     */
    public record NodeStatus(
            int id,
            String address,
            String role,
            @Nullable String version,
            long commitIndex,
            boolean inSync) {}
}
