// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerCall;
import io.mortise.kernel.metadata.JournalGroup;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * What a journal node tells the active node on the peer link. The leader of a group reports
 * regularly, and the other nodes only while they know of no leader.
 *
 * @param identity see {@link JournalGroup#identity}
 * @param leader null unless the node is its group's leader
 */
record GroupReport(GroupRecord group, UUID identity, @Nullable Leader leader) {
    static final PeerCall<GroupReport, GroupOrders> CALL =
            PeerCall.json(FrameKind.JOURNAL, GroupReport.class, GroupOrders.class);

    /**
     * The state of a group, as its leader knows it.
     *
     * @param oldestEpoch that of its oldest ledger which no order has released, or {@link
     *     Long#MAX_VALUE}
     * @param full describes a full disk, or is null
     * @param commitMillis the duration of its recent commits, or null if there are none
     */
    record Leader(
            int nodeId,
            long term,
            List<JournalGroup.Node> nodes,
            Set<Integer> inSync,
            int maxFeatureLevel,
            long bytes,
            long writtenBytes,
            long oldestEpoch,
            @Nullable String full,
            boolean takesPacks,
            @Nullable Long commitMillis,
            Space space) {
        /** Returns true if the ledgers have more than half of the space that they can have. */
        boolean isShortOfSpace() {
            return full != null || bytes > space.freeBytes;
        }

        long sparedBytes() {
            return space.sparedBytes;
        }
    }

    /**
     * The use of a leader's disks.
     *
     * @param sparedBytes the size of the ledgers that only a recent start of the members keeps
     * @param ledgerEnds the committed end of each of the newest ledgers, by its epoch
     */
    record Space(long freeBytes, long sparedBytes, Map<Long, Long> ledgerEnds) {}
}
