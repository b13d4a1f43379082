// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;

import java.util.Set;

/**
 * The point up to which a node has applied the group's log. It is never within a body that spans
 * entries.
 *
 * @param position the last entry that was applied
 * @param nextSequence the sequence number with which the term of that entry continues
 * @param orderStamp the highest clock of the append order in any applied entry
 * @param voters the voters at that entry, or empty for the founders
 */
record Progress(Position position, long nextSequence, long orderStamp, Set<MemberId> voters) {
    static final Progress NONE = new Progress(Position.NONE, 0, 0, Set.of());
}
