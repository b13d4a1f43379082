// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which member list a node stores. Pure.
 *
 * <p>Founding needs no election, because every node computes the same list: a directory's id is
 * durable before the node answers, and a new list requires the answers of all nodes. A stored list
 * takes precedence over a new one, so a directory that was emptied after the founding finds another
 * id in its place and is refused.
 *
 * @param nodeIds the ids in {@code cluster.peers}
 * @param peers the entries of {@code cluster.peers}, as they appear in a {@link StatusResponse}
 */
record FoundingRules(int nodeId, String directoryId, Set<Integer> nodeIds, List<String> peers) {
    /**
     * Returns the directory ids by node id, or null if more answers are needed.
     *
     * @param responses the current responses, by the id of the node that was asked
     * @throws RefusedException if this node must not join
     */
    @Nullable Map<Integer, String> decide(Map<Integer, StatusResponse> responses) {
        Map<Integer, String> stored = storedList(responses);
        if (stored != null) {
            return stored;
        }
        Map<Integer, String> members = new HashMap<>(Map.of(nodeId, directoryId));
        responses.forEach(
                (peerId, response) -> {
                    if (response.members().isEmpty()) {
                        checkPeers(peerId, response);
                        if (response.nodeId() == peerId) {
                            members.put(peerId, response.directoryId());
                        }
                    }
                });
        return members.keySet().equals(nodeIds) ? members : null;
    }

    private @Nullable Map<Integer, String> storedList(Map<Integer, StatusResponse> responses) {
        List<StatusResponse> founded =
                responses.entrySet().stream()
                        .filter(entry -> entry.getValue().nodeId() == entry.getKey())
                        .map(Map.Entry::getValue)
                        .filter(response -> !response.members().isEmpty())
                        .toList();
        for (StatusResponse response : founded) {
            MemberStore.checkNodeIds(response.members().keySet(), nodeIds);
            checkDirectory(response);
        }
        return founded.isEmpty() ? null : founded.getFirst().members();
    }

    private void checkDirectory(StatusResponse response) {
        String expected = response.members().get(nodeId);
        if (!directoryId.equals(expected)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "node %d knows node %d by the data directory %s, but this one is %s. An empty disk never votes under an old id, because acknowledged messages could be lost. Replacing a disk is not supported yet: start this node with its original data directory, or leave it stopped"
                            .formatted(response.nodeId(), nodeId, expected, directoryId));
        }
    }

    private void checkPeers(int peerId, StatusResponse response) {
        if (!response.peers().equals(peers)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "cluster.peers is %s on this node, but %s on node %d: write the same list on every node"
                            .formatted(peers, response.peers(), peerId));
        }
    }
}
