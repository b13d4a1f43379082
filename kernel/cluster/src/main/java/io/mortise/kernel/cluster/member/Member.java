// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

/**
 * A member of the cluster: a node together with the data directory that it had when the cluster was
 * founded.
 *
 * @param directoryId the random identity of the node's data directory
 * @param port the port of Raft traffic; the peer link uses the next one
 */
public record Member(int nodeId, String directoryId, String host, int port) {
    /** Returns the member's id in the Raft group. A node with a new disk has a different one. */
    public String raftId() {
        return nodeId + "-" + directoryId;
    }
}
