// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.DirectoryContents.Owner;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which cluster a data directory enters. Pure.
 *
 * <p>Founding needs no election, because every node computes the same founders: a directory's id is
 * durable before the node answers, and a founding requires the answers of all nodes. An existing
 * cluster takes precedence, so a directory that was emptied waits for admission. If one node has
 * the data of a single node, it is the only founder.
 *
 * @param configured the entries of {@code cluster.peers}
 */
record FoundingRules(MemberId self, List<Peer> configured) {
    /**
     * The group that a directory enters. The roster is null if it has only ever had its founders.
     */
    record Entrance(Map<Integer, String> founders, @Nullable Roster roster) {}

    /** Returns {@code cluster.peers} as it appears in a {@link StatusResponse}. */
    List<String> peers() {
        return configured.stream().map(Member::listing).toList();
    }

    /**
     * Returns null if this node must wait.
     *
     * @param standby true if this node applies as a standby
     * @param mayFound false if a cluster may exist that has not answered
     * @param responses the current responses, by the id of the node that was asked
     * @throws RefusedException if this node must not join
     */
    @Nullable Entrance decide(
            Owner own, boolean standby, boolean mayFound, Map<Integer, StatusResponse> responses) {
        List<StatusResponse> answers =
                responses.entrySet().stream()
                        .filter(it -> it.getValue().nodeId() == it.getKey())
                        .map(Map.Entry::getValue)
                        .toList();
        List<StatusResponse> members =
                answers.stream().filter(it -> !it.members().isEmpty()).toList();
        if (!members.isEmpty()) {
            return join(own, standby, members);
        }
        if (standby || !mayFound) {
            return null;
        }
        Map<Integer, StatusResponse> listed = new TreeMap<>(responses);
        listed.keySet().retainAll(configured.stream().map(Peer::id).toList());
        // A minority may be new nodes of a cluster that has not answered, whose lists may differ.
        if (listed.size() >= configured.size() / 2) {
            listed.forEach(this::checkPeers);
        }
        return found(own, answers.stream().filter(it -> listed.containsKey(it.nodeId())).toList());
    }

    private @Nullable Entrance join(Owner own, boolean standby, List<StatusResponse> members) {
        for (StatusResponse response : members) {
            Roster roster = response.roster();
            if (own == Owner.SINGLE_NODE) {
                throw refusal(
                        "this node has the data of a single node, but node %d belongs to a cluster. To grow this data into a cluster, start the other nodes with empty data directories. To add this node to that cluster, start it with an empty one"
                                .formatted(response.nodeId()));
            }
            if (KnownMembers.ids(response.members()).contains(self)
                    || (roster != null && roster.contains(self))) {
                return new Entrance(response.members(), roster);
            }
            if (!standby && roster != null && listsOnlyStandbysOf(roster)) {
                throw refusal(
                        "cluster.peers lists a standby, but no member of its cluster. Promote that"
                                + " node before you add others to its site");
            }
            if (response.refusal() != null) {
                throw refusal(
                        "the active node %d does not admit node %d: %s"
                                .formatted(response.nodeId(), self.nodeId(), response.refusal()));
            }
        }
        return null;
    }

    private boolean listsOnlyStandbysOf(Roster roster) {
        List<Integer> listed = configured.stream().map(Peer::id).toList();
        return roster.standbys().stream().anyMatch(it -> listed.contains(it.nodeId()))
                && roster.members().stream().noneMatch(it -> listed.contains(it.nodeId()));
    }

    private @Nullable Entrance found(Owner own, List<StatusResponse> answers) {
        Map<Integer, String> directories = new HashMap<>(Map.of(self.nodeId(), self.directoryId()));
        for (StatusResponse answer : answers) {
            if (answer.report() != null && answer.report().ofStandby() != null) {
                throw refusal(
                        "node %d is a standby, which founds no cluster. Remove it from cluster.peers of the members"
                                .formatted(answer.nodeId()));
            }
            Owner other = answer.contents().owner();
            if (own == Owner.SINGLE_NODE && other != Owner.NOBODY) {
                throw refusal(
                        "this node and node %d both have data. Start all nodes but one with empty data directories"
                                .formatted(answer.nodeId()));
            }
            if (other == Owner.NOBODY) {
                directories.put(answer.nodeId(), answer.directoryId());
            }
        }
        if (own == Owner.MEMBER || directories.size() < configured.size()) {
            return null;
        }
        if (configured.size() != 3 && configured.size() != 5) {
            throw refusal(
                    "a new cluster has 3 or 5 nodes, but cluster.peers lists %d. Add further nodes when it runs"
                            .formatted(configured.size()));
        }
        return own == Owner.NOBODY ? new Entrance(directories, null) : foundAlone(directories);
    }

    private Entrance foundAlone(Map<Integer, String> directories) {
        List<Member> members =
                configured.stream()
                        .map(
                                it ->
                                        Member.of(
                                                it,
                                                requireNonNull(directories.get(it.id())),
                                                it.id() == self.nodeId()
                                                        ? Membership.VOTER
                                                        : Membership.JOINING))
                        .toList();
        return new Entrance(
                Map.of(self.nodeId(), self.directoryId()),
                new Roster(MemberId.groupOf(Set.of(self)), 1, members));
    }

    private void checkPeers(int peerId, StatusResponse response) {
        if (response.members().isEmpty()
                && !response.peers().isEmpty()
                && !response.peers().equals(peers())) {
            throw refusal(
                    "cluster.peers is %s on this node, but %s on node %d: write the same list on every node"
                            .formatted(peers(), response.peers(), peerId));
        }
    }

    private static RefusedException refusal(String message) {
        return new RefusedException(Reason.INVALID_CONFIG, message);
    }
}
