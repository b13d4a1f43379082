// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.peer.PeerException;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.NodeJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A node's response to a status request.
 *
 * @param peers the node's setting {@code cluster.peers}, sorted by id; empty if it has data
 * @param members the directory ids of the founders by node id; empty until the node has stored them
 * @param wallMillis the node's time when it responded
 * @param report the node's report, or null if it could not create one
 * @param roster the newest roster that the node knows as a member, or null
 * @param refusal why this active node does not admit the node that asked, or null
 */
record StatusResponse(
        int nodeId,
        String directoryId,
        List<String> peers,
        Map<Integer, String> members,
        long wallMillis,
        @Nullable NodeReport report,
        DirectoryContents contents,
        @Nullable Roster roster,
        @Nullable String refusal) {

    static final String OUTDATED =
            "it runs a release before " + FeatureLevel.MINIMUM_RELEASE + ". Upgrade it";

    /** The part of a response that can be read for every release. */
    record Summary(@Nullable Report report, @Nullable Map<Integer, String> members) {
        record Report(NodeRole role, int maxFeatureLevel) {}
    }

    StatusResponse {
        peers = List.copyOf(peers);
        members = Map.copyOf(members);
        if (!MemberStore.isDirectoryId(directoryId)
                || !members.values().stream().allMatch(MemberStore::isDirectoryId)) {
            throw new IllegalArgumentException("invalid directory id");
        }
    }

    static StatusResponse decode(byte[] json) throws IOException {
        Summary.Report report = NodeJson.read(json, Summary.class).report();
        if (report != null && report.maxFeatureLevel() < FeatureLevel.MINIMUM.number()) {
            throw PeerException.incompatible(OUTDATED);
        }
        return NodeJson.read(json, StatusResponse.class);
    }
}
