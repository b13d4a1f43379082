// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.group.SimulatedGroup;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.MemberChanges;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.PluginDefinitions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Replaces disks, removes members and adds them again, with the steps of the real {@link
 * MemberChanges}. The roster is stored in the simulated cluster's metadata, so each step can be
 * lost with its leader.
 */
final class SimulatedMembership {
    private static final String OWNER = "$simulation";
    private static final String NAME = "roster";

    private final ClusterRun run;
    private final SimulatedGroup group;
    private final List<SimulatedNode> nodes;

    /** The newest roster that a leader has applied. */
    private Roster roster;

    private CompletableFuture<?> storing = CompletableFuture.completedFuture(null);
    private long storingTerm = -1;

    /** The node that an operator wants to remove and add again, or -1. */
    private int unwantedId = -1;

    SimulatedMembership(ClusterRun run, SimulatedGroup group, List<SimulatedNode> nodes) {
        this.run = run;
        this.group = group;
        this.nodes = nodes;
        this.roster = new Roster(new UUID(0, 1), 0, wanted());
    }

    private List<Member> wanted() {
        return nodes.stream()
                .map(
                        it ->
                                new Member(
                                        it.nodeId,
                                        group.id(it.nodeId).directoryId(),
                                        "",
                                        0,
                                        Membership.VOTER))
                .toList();
    }

    /** Returns true if the current disks of all nodes vote, and no others. */
    boolean isComplete() {
        return unwantedId < 0
                && roster.members().equals(wanted())
                && group.voters().size() == nodes.size()
                && group.voters().stream().allMatch(roster::contains);
    }

    /** Begins a change, unless one is running. */
    void change(SimulatedNode node, boolean removeFirst) {
        if (isComplete() && removeFirst) {
            unwantedId = node.nodeId;
        } else if (isComplete()) {
            run.count(ClusterRun.Event.REPLACED_DISK);
            node.emptyDisk();
        }
    }

    /** Does what {@code ClusterController} does on the active node. */
    void step(NodeProcess leader) {
        if (!leader.isActive()
                || !leader.groupLog.voters().settled()
                || (storingTerm == leader.term() && !storing.isDone())) {
            return;
        }
        String stored =
                leader.replicator
                        .metadata()
                        .image()
                        .definitions()
                        .find(new DefinitionKey(OWNER, NAME));
        roster = stored == null ? roster : Roster.parse(stored);
        if (unwantedId >= 0 && roster.find(unwantedId) == null) {
            run.count(ClusterRun.Event.REMOVED_MEMBER);
            nodes.get(unwantedId).emptyDisk();
            unwantedId = -1;
        }
        var changes =
                new MemberChanges(
                        roster,
                        leader.groupLog.voters(),
                        group.id(leader.nodeId),
                        membersInGroup(),
                        membersInGroup());
        switch (nextStep(changes)) {
            case MemberChanges.StoreRoster step -> {
                storingTerm = leader.term();
                storing =
                        new PluginDefinitions(leader.replicator.metadata(), OWNER)
                                .replace(NAME, stored, step.next().toJson())
                                .toCompletableFuture();
            }
            case MemberChanges.ChangeVoters step ->
                    leader.groupLog.changeVoters(changes.voters().ids(), step.next());
            case MemberChanges.HandOver _ -> leader.replicator.failed("it is being removed");
            case null -> {}
        }
    }

    private MemberChanges.@Nullable Step nextStep(MemberChanges changes) {
        for (Member member : wanted()) {
            if (!roster.contains(member.id())) {
                return changes.admit(member);
            }
            if (member.nodeId() == unwantedId
                    && roster.members().contains(member)
                    && changes.current().size() == nodes.size()) {
                return changes.remove(unwantedId);
            }
        }
        return changes.next();
    }

    private Set<MemberId> membersInGroup() {
        return nodes.stream()
                .map(SimulatedNode::process)
                .filter(it -> it != null && it.replicator.status().leader() >= 0)
                .map(it -> group.id(it.nodeId))
                .collect(Collectors.toSet());
    }
}
