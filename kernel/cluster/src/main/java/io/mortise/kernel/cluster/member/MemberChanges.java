// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.group.Voters;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the active node's next step from the voters to the roster. Pure. Both are replicated, so
 * any active node continues a change.
 *
 * @param current the members that are in sync and know that the voters and the roster are
 *     committed. Another one might be dead, or refuse a new member its vote
 * @param copied the members that wait in the group with a checkpoint
 */
public record MemberChanges(
        Roster roster, Voters voters, MemberId self, Set<MemberId> current, Set<MemberId> copied) {
    private static final int MIN_VOTERS = 2;

    /** One step of a change. */
    public sealed interface Step {}

    /** Stores the next version of the roster. */
    public record StoreRoster(Roster next, String description) implements Step {}

    /** Adds or removes one voter. */
    public record ChangeVoters(Set<MemberId> next) implements Step {}

    /** Lets another node lead, which then removes this one. */
    public record HandOver() implements Step {}

    /** Returns the step that admits a node, or null if it must wait. */
    public @Nullable StoreRoster admit(Member applicant) {
        Member present = roster.find(applicant.nodeId());
        boolean standby = applicant.membership() == Membership.STANDBY;
        if (present == null
                ? !hasRoom(roster, applicant)
                : present.membership() == Membership.LEAVING
                        || standby != (present.membership() == Membership.STANDBY)
                        || present.id().equals(self)
                        || present.id().equals(applicant.id())) {
            return null;
        }
        Membership ofMember =
                present == null || present.membership() == Membership.JOINING
                        ? Membership.JOINING
                        : Membership.REPLACING;
        return new StoreRoster(
                roster.with(standby ? applicant : applicant.with(ofMember)),
                "Node "
                        + applicant.nodeId()
                        + " is admitted with the data directory "
                        + applicant.directoryId());
    }

    static boolean hasRoom(Roster roster, Member applicant) {
        return applicant.membership() == Membership.STANDBY
                ? roster.standbys().size() < ClusterConfig.MAX_STANDBYS
                : roster.members().size() < ClusterConfig.MAX_MEMBERS;
    }

    /**
     * Returns the step that begins a removal.
     *
     * @throws RefusedException if the cluster could not continue without that node
     */
    public StoreRoster remove(int nodeId) {
        Member member = roster.find(nodeId);
        if (member == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "node " + nodeId + " is not a member; see 'mortise cluster status'");
        }
        if (member.membership() == Membership.STANDBY) {
            return new StoreRoster(roster.without(nodeId), "Node " + nodeId + " is removed");
        }
        Set<MemberId> remaining = votersThat(it -> isWanted(it) && !it.equals(member.id()));
        if (voters.ids().contains(member.id()) && remaining.size() < MIN_VOTERS) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "a cluster keeps at least two voters. Add a node first, or see 'mortise cluster"
                            + " recover --help' to return to a single node");
        }
        if (!hasMajority(remaining)) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "without node %d, no majority of the voters would be in sync. First start or remove the nodes %s"
                            .formatted(
                                    nodeId,
                                    remaining.stream()
                                            .filter(it -> !current.contains(it))
                                            .map(MemberId::nodeId)
                                            .sorted()
                                            .toList()));
        }
        return new StoreRoster(
                roster.with(member.with(Membership.LEAVING)), "Node " + nodeId + " is leaving");
    }

    /** Returns null if nothing is to be done now. */
    public @Nullable Step next() {
        if (!voters.settled()) {
            return null;
        }
        for (Member member : roster.members()) {
            boolean votes = voters.ids().contains(member.id());
            if (member.membership() == Membership.LEAVING && !votes) {
                return new StoreRoster(
                        roster.without(member.nodeId()), "Node " + member.nodeId() + " is removed");
            }
            if (member.membership().isJoining() && votes && current.contains(member.id())) {
                return new StoreRoster(
                        roster.with(member.with(Membership.VOTER)),
                        "Node " + member.nodeId() + " is a voter");
            }
        }
        Step removal = nextRemoval();
        return removal != null ? removal : nextAddition();
    }

    private @Nullable Step nextRemoval() {
        for (MemberId unwanted : votersThat(it -> !isWanted(it) && !it.equals(self))) {
            Set<MemberId> remaining = votersThat(it -> !it.equals(unwanted));
            if (canContinue(remaining)) {
                return new ChangeVoters(remaining);
            }
        }
        return !isWanted(self) && canContinue(votersThat(it -> !it.equals(self)))
                ? new HandOver()
                : null;
    }

    private @Nullable Step nextAddition() {
        List<Member> joining =
                roster.members().stream()
                        .filter(
                                it ->
                                        it.membership().isJoining()
                                                && !voters.ids().contains(it.id()))
                        .toList();
        // Two voters are less available than one, so the third must be able to follow at once.
        if (voters.ids().size() == 1
                && !joining.stream().map(Member::id).allMatch(copied::contains)) {
            return null;
        }
        for (Member member : joining) {
            boolean safe =
                    member.membership() == Membership.REPLACING
                            ? hasMajority(voters.ids())
                                    && votersThat(it -> it.nodeId() == member.nodeId()).isEmpty()
                            : current.containsAll(voters.ids());
            if (safe && copied.contains(member.id())) {
                Set<MemberId> next = new HashSet<>(voters.ids());
                next.add(member.id());
                return new ChangeVoters(next);
            }
        }
        return null;
    }

    private boolean isWanted(MemberId id) {
        return roster.members().stream()
                .anyMatch(it -> it.id().equals(id) && it.membership() != Membership.LEAVING);
    }

    private Set<MemberId> votersThat(Predicate<MemberId> test) {
        return voters.ids().stream()
                .filter(test)
                .sorted(Comparator.comparing(MemberId::toString))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** A disk may have been lost since the removal was accepted. */
    private boolean canContinue(Set<MemberId> remaining) {
        return remaining.size() >= MIN_VOTERS && hasMajority(remaining);
    }

    private boolean hasMajority(Set<MemberId> ids) {
        return ids.stream().filter(current::contains).count() > ids.size() / 2;
    }
}
