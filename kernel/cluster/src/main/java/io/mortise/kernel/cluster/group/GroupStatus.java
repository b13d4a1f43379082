// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

import java.util.Map;

/**
 * One member's view of its Raft group.
 *
 * @param leader the node id of the leader, or -1 if none is known
 * @param firstIndex the index of the oldest entry that this member has not purged
 * @param commitIndexes the index up to which each node is known to have committed entries, by node
 *     id; a node is absent if that is unknown
 */
public record GroupStatus(
        int leader, long term, long firstIndex, Map<Integer, Long> commitIndexes) {
    /** The status of a node that is not in the group. */
    public static final GroupStatus UNKNOWN = new GroupStatus(-1, 0, 0, Map.of());

    public GroupStatus {
        commitIndexes = Map.copyOf(commitIndexes);
    }
}
