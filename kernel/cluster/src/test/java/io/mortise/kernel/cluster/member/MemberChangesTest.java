// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.group.Voters;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** The steps of node 0, which is active. The simulator runs them with kills and real data. */
final class MemberChangesTest {
    private Roster roster = new Roster(new UUID(0, 1), 1, List.of());
    private Set<MemberId> voters = new HashSet<>();
    private final Set<Integer> down = new HashSet<>();
    private final List<Integer> sizes = new ArrayList<>();

    private static Member node(int id, String disk) {
        return new Member(id, disk, "host" + id, 9100, Membership.VOTER);
    }

    private void found(int size) {
        for (int id = 0; id < size; id++) {
            roster = roster.with(node(id, "old"));
            voters.add(node(id, "old").id());
        }
    }

    private MemberChanges changes() {
        Set<MemberId> running =
                roster.members().stream()
                        .filter(it -> !down.contains(it.nodeId()))
                        .map(Member::id)
                        .collect(Collectors.toSet());
        return new MemberChanges(
                roster, new Voters(voters, 1, true), node(0, "old").id(), running, running);
    }

    private void admit(int id) {
        roster = requireNonNull(changes().admit(node(id, "new"))).next();
    }

    /** Takes all possible steps, and returns the number of voters after each change so far. */
    private List<Integer> run() {
        while (true) {
            switch (changes().next()) {
                case MemberChanges.StoreRoster step -> roster = step.next();
                case MemberChanges.ChangeVoters step -> {
                    voters = step.next();
                    sizes.add(voters.size());
                }
                case null, default -> {
                    return sizes;
                }
            }
        }
    }

    @Test
    void aDiskIsRemovedBeforeItsReplacementIsAddedEvenWhileANodeIsDown() {
        found(5);
        down.add(4);
        admit(2);

        assertThat(run()).containsExactly(4, 5);
        assertThat(roster.find(2)).isEqualTo(node(2, "new"));
    }

    @Test
    void aNewNodeWaitsUntilADeadOneIsRemoved() {
        found(3);
        down.add(2);
        admit(3);
        assertThat(run()).isEmpty();

        roster = changes().remove(2).next();

        assertThat(run()).containsExactly(2, 3);
        assertThat(roster.members()).extracting(Member::nodeId).containsExactly(0, 1, 3);
    }

    @Test
    void aFounderStaysAloneUntilAllHaveCopied() {
        found(1);
        admit(1);
        admit(2);
        down.add(2);
        assertThat(run()).isEmpty();

        down.clear();

        assertThat(run()).containsExactly(2, 3);
    }

    @Test
    void aRemovalMustLeaveAMajorityInSyncAndTwoVoters() {
        found(3);
        down.add(2);
        assertThatThrownBy(() -> changes().remove(1))
                .hasMessageContaining("First start or remove the nodes [2]");
        assertThatThrownBy(() -> changes().remove(9)).hasMessageContaining("not a member");

        roster = changes().remove(2).next();

        assertThatThrownBy(() -> changes().remove(1)).hasMessageContaining("two voters");
    }

    @Test
    void aPendingRemovalWaitsForTheReplacementOfAnotherDisk() {
        found(3);
        roster = changes().remove(1).next();
        admit(2);
        down.add(2);
        assertThat(run()).containsExactly(2);

        down.clear();

        assertThat(run()).containsExactly(2, 3, 2);
    }

    @Test
    void theActiveNodeHandsOverBeforeItIsRemoved() {
        found(3);
        roster = changes().remove(0).next();

        assertThat(changes().next()).isInstanceOf(MemberChanges.HandOver.class);
    }
}
