// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

/**
 * What this node knows about another node.
 *
 * @param reachable true if the node answered within the last two seconds as the expected member
 * @param report the last report that the node sent, or null if it has sent none
 * @param askedMillis this node's time before it asked for that report
 * @param clockSkewMillis how far the node's clock is at least ahead of this node's; negative if it
 *     is behind, and 0 if the difference is within the round-trip time or unknown
 * @param problem why the node is unreachable, or null if it is reachable
 */
public record PeerStatus(
        int nodeId,
        boolean reachable,
        @Nullable NodeReport report,
        long askedMillis,
        long clockSkewMillis,
        @Nullable String problem) {
    /** Returns the status of a node that has not been asked yet. */
    public static PeerStatus unknown(int nodeId) {
        return new PeerStatus(nodeId, false, null, 0, 0, null);
    }

    /** Returns the report if the node is reachable, and otherwise null. */
    public @Nullable NodeReport currentReport() {
        return reachable ? report : null;
    }
}
