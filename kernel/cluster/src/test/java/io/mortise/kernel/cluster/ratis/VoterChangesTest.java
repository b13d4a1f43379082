// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.LogGapException;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Grows a group of real Ratis servers from one founder. */
@Tag("system")
@Tag("no-rerun")
final class VoterChangesTest {
    private static final Position FOUNDING = new Position(7, 0);

    private final List<TestMember> nodes = new ArrayList<>();
    private TestMember founder;

    @BeforeEach
    void found(@TempDir Path directory) {
        List<Member> members = TestMember.threeMembers();
        for (Member member : members) {
            var node = new TestMember(directory, members, member.nodeId(), 1_500);
            node.founders = Set.of(members.getFirst().id());
            node.copiedUpTo = FOUNDING;
            nodes.add(node);
        }
        founder = nodes.getFirst();
        founder.start();
        Await.until("the founder leads", () -> founder.elected);
    }

    @AfterEach
    void close() {
        nodes.forEach(TestMember::close);
    }

    private Set<MemberId> ids(int count) {
        return nodes.stream().limit(count).map(it -> it.member.id()).collect(Collectors.toSet());
    }

    /** Has whichever member leads add one, as the active node does until that has succeeded. */
    private void add(int nodeId) {
        nodes.get(nodeId).start();
        Await.until(
                "node " + nodeId + " votes",
                () -> {
                    for (TestMember node : nodes.subList(0, nodeId)) {
                        node.log()
                                .changeVoters(ids(nodeId), ids(nodeId + 1))
                                .exceptionally(_ -> null)
                                .toCompletableFuture()
                                .join();
                    }
                    return nodes.get(nodeId).voters.equals(ids(nodeId + 1))
                            && nodes.get(nodeId).log().voters().settled();
                });
    }

    private void commit(String text) {
        founder.log().propose(text.getBytes(UTF_8));
        Await.until(
                "the commit",
                () -> founder.applied.contains(text.substring(0, Math.min(20, text.length()))));
    }

    @Test
    void membersJoinAfterACopyAndOutliveTheFounder() {
        assertThat(founder.log().status().term()).isGreaterThan(FOUNDING.term());
        assertThat(founder.log().hasLease()).isTrue();
        commit("copied");
        nodes.get(1).copiedUpTo = founder.position;
        for (int i = 0; i < 10; i++) {
            commit(i + " ".repeat(1 << 20));
        }
        founder.purge(); // The log must keep its first segment for the members that are joining.

        add(1);
        add(2);
        founder.stop();

        Await.until("a successor", () -> nodes.get(1).elected || nodes.get(2).elected);
        assertThat(nodes.get(1).applied).hasSize(10);
        assertThat(nodes.get(2).applied).hasSize(11).startsWith("copied");
    }

    @Test
    void aNewVoterThatHasReceivedNothingElectsTheFounder() {
        commit("kept");
        founder.stop();
        // The founder had counted the second member, which has not learnt of that.
        founder.copiedUpTo = new Position(founder.position.term(), 100);
        founder.copiedVoters = ids(2);
        nodes.get(1).copiedUpTo = founder.copiedUpTo;

        nodes.get(1).start();
        founder.start();

        Await.until("the founder leads", () -> founder.elected);
        assertThat(founder.voters).isEqualTo(ids(2));
    }

    @Test
    void theVotersOfACopiedCheckpointReplaceThoseThatRatisHasStored() {
        founder.stop();
        founder.copiedUpTo = new Position(FOUNDING.term() + 1, 100);
        founder.copiedVoters = ids(3);

        founder.start();

        assertThat(founder.log().voters().ids()).isEqualTo(ids(3));
        assertThat(founder.log().hasLease()).isFalse();
    }

    @Test
    void votersChangeOneAtATimeAndOnlyFromTheExpectedOnes() {
        assertThatThrownBy(() -> founder.log().changeVoters(ids(1), ids(3)))
                .hasMessageContaining("in one step");
        assertThatThrownBy(
                        () ->
                                founder.log()
                                        .changeVoters(
                                                ids(2),
                                                Set.of(
                                                        founder.member.id(),
                                                        nodes.get(2).member.id())))
                .hasMessageContaining("in one step");
        assertThatThrownBy(
                        () ->
                                founder.log()
                                        .changeVoters(ids(2), ids(3))
                                        .toCompletableFuture()
                                        .join())
                .hasMessageContaining("is different");

        nodes.get(1).copiedUpTo = Position.NONE;
        assertThatThrownBy(nodes.get(1)::start).hasCauseInstanceOf(LogGapException.class);
    }
}
