// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** A standby, which Ratis calls a listener, neither delays its group nor counts in it. */
@Tag("system")
@Tag("no-rerun")
final class ListenerTest {
    private static final int MAX_LOG_BYTES = 32 << 20;

    private final List<TestMember> voters = new ArrayList<>();
    private TestMember standby;

    @BeforeEach
    void start(@TempDir Path directory) {
        List<Member> members = new CopyOnWriteArrayList<>(TestMember.threeMembers());
        for (Member member : members) {
            var voter = new TestMember(directory, members, member.nodeId(), 1_500);
            voter.maxLogBytes = MAX_LOG_BYTES;
            voters.add(voter);
        }
        voters.forEach(TestMember::start);
        commit("copied", 0);
        members.add(new Member(3, "disk3", "127.0.0.1", FreePorts.range(1), Membership.STANDBY));
        standby = new TestMember(directory, members, 3, 1_500);
        standby.founders = leader().founders;
        standby.copiedUpTo = leader().position;
        standby.start();
        commit("followed", 0);
        Await.until("the standby follows", () -> standby.applied.size() == 1);
    }

    @AfterEach
    void close() {
        standby.close();
        voters.forEach(TestMember::close);
    }

    private TestMember leader() {
        Await.until("a leader", () -> voters.stream().anyMatch(ListenerTest::leads));
        return voters.stream().filter(ListenerTest::leads).findFirst().orElseThrow();
    }

    private static boolean leads(TestMember node) {
        return node.runs() && node.elected && !node.ended;
    }

    private WeakReference<byte[]> commit(String text, int bytes) {
        String padded = "%-20s".formatted(text);
        byte[] entry = Arrays.copyOf(padded.getBytes(UTF_8), Math.max(padded.length(), bytes));
        TestMember leader = leader();
        leader.log().propose(entry);
        Await.until("the commit of " + text, () -> leader.applied.contains(padded));
        return new WeakReference<>(entry);
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent", "hanging disk", "not applying"})
    void aStandbyThatStallsHoldsNeitherCommitsNorHeapNorDisk(String fault) {
        switch (fault) {
            case "absent" -> standby.stop();
            case "hanging disk" -> standby.holdsForces = true;
            default -> standby.refusesEntries = true;
        }
        TestMember leader = leader();
        List<WeakReference<byte[]>> entries = new ArrayList<>();
        for (int megabytes = 0; megabytes < 160; megabytes += 2) {
            entries.add(commit("entry " + megabytes, 2 << 20));
        }

        Await.until(
                "at most 48 MB remain on the heap",
                () -> {
                    System.gc();
                    return entries.stream().filter(it -> !it.refersTo(null)).count() <= 24;
                });
        Await.until(
                "a log within its limit",
                () -> {
                    leader.purge();
                    return leader.log().status().firstIndex() > entries.size() * 2 / 3;
                });
        assertThat(leader.ended).isFalse();
        standby.holdsForces = false;
        standby.refusesEntries = false;
        if (!standby.runs()) {
            standby.start();
        }
        Await.until("the standby learns that it must copy", () -> standby.behind);
    }

    @Test
    void aStandbyFormsNoMajorityAndIsNeverElected() {
        TestMember leader = leader();
        voters.stream().filter(it -> !it.equals(leader)).forEach(TestMember::stop);
        Position before = leader.position;

        leader.log().propose("unconfirmed".getBytes(UTF_8));

        Await.until("the end of the leadership", () -> leader.ended);
        assertThat(leader.position).isEqualTo(before);
        leader.stop();
        voters.forEach(TestMember::start);
        commit("next term", 0);
        Await.until("the standby follows", () -> standby.position.equals(leader().position));
        assertThat(standby.elected).isFalse();
        assertThat(standby.ended).isFalse();
    }

    @Test
    void votersChangeWhileAStandbyIsAbsent() {
        standby.stop();
        TestMember leader = leader();
        Set<MemberId> all = leader.founders;
        TestMember other = voters.stream().filter(it -> !it.equals(leader)).findFirst().get();
        Set<MemberId> two =
                all.stream()
                        .filter(it -> !it.equals(other.member.id()))
                        .collect(Collectors.toSet());

        leader.log().changeVoters(all, two).toCompletableFuture().join();
        other.stop();
        other.copiedUpTo = other.position;
        other.copiedVoters = two;
        other.start();
        leader.log().changeVoters(two, all).toCompletableFuture().join();

        standby.start();
        commit("afterwards", 0);
        Await.until("the standby follows", () -> standby.position.equals(leader.position));
    }
}
