// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.member.Member;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Holds elections among three real Ratis servers, some of which have lost entries. */
@Tag("system")
@Tag("no-rerun")
final class ElectionSafetyTest {
    private static final int ELECTION_TIMEOUT_MILLIS = 300;

    private final List<TestMember> nodes = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path directory) {
        List<Member> members = TestMember.threeMembers();
        for (Member member : members) {
            nodes.add(new TestMember(directory, members, member.nodeId(), ELECTION_TIMEOUT_MILLIS));
        }
        nodes.forEach(TestMember::start);
        commit("first");
    }

    @AfterEach
    void stop() {
        nodes.forEach(TestMember::close);
    }

    @Test
    void aMemberThatLostAConfirmedEntryElectsNoLeaderWithoutIt() throws Exception {
        TestMember absent = nodes.get(0);
        TestMember damaged = nodes.get(1);
        absent.stop();
        commit("acknowledged");
        nodes.forEach(TestMember::stop);
        damageLastEntry(damaged);
        damaged.start();
        damaged.stop(); // Its log looks intact from now on.

        damaged.start();
        absent.start();
        TimeUnit.MILLISECONDS.sleep(10 * ELECTION_TIMEOUT_MILLIS);
        assertThat(absent.elected || damaged.elected).isFalse();

        nodes.get(2).start();
        awaitOnAll("acknowledged");
        nodes.get(2).stop();
        commit("without the third");
    }

    /** Each follower is spare while its disk hangs, and is needed when the other's does. */
    @Test
    void entriesAreCommittedWhicheverFollowerHangs() {
        for (int round = 0; round < 4; round++) {
            TestMember leader = leader();
            TestMember hanging = nodes.get((nodes.indexOf(leader) + 1 + round % 2) % nodes.size());
            hanging.holdsForces = true;
            String text = "round " + round;
            leader.log().propose(text.getBytes(UTF_8));
            Await.until("the outcome", () -> leader.ended || leader.applied.contains(text));
            assertThat(hanging.applied).doesNotContain(text);
            hanging.holdsForces = false;
            commit("after " + text);
        }
    }

    @Test
    void membersThatAllHaveATornTailElectALeader() throws IOException {
        nodes.forEach(TestMember::stop);
        for (TestMember node : nodes) {
            byte[] laterPage = new byte[8192];
            Arrays.fill(laterPage, 4096, 5000, (byte) 7);
            Files.write(node.openSegment(), laterPage, StandardOpenOption.APPEND);
        }

        nodes.forEach(TestMember::start);

        awaitOnAll("first");
    }

    @Test
    void anOperatorCanLiftTheRestrictionIfAMemberNeverReturns() throws IOException {
        nodes.forEach(TestMember::stop);
        damageLastEntry(nodes.get(0));
        nodes.get(0).start();
        nodes.get(1).start();

        Files.delete(nodes.get(0).root.resolve("truncated"));

        awaitOnAll("first");
    }

    @Test
    void anIdleLeaderResendsAnEntryThatItsFollowerHasLost() throws IOException {
        TestMember leader = leader();
        TestMember follower = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
        follower.stop();
        damageLastEntry(follower);

        follower.start();

        awaitOnAll("first");
        assertThat(follower.behind).isFalse();
    }

    @Test
    void aFollowerThatIsCutOffRaisesNoTerm() throws InterruptedException {
        TestMember follower = nodes.get((nodes.indexOf(leader()) + 1) % nodes.size());

        nodes.stream().filter(it -> !it.equals(follower)).forEach(TestMember::stop);
        long term = follower.log().status().term();
        TimeUnit.MILLISECONDS.sleep(5 * ELECTION_TIMEOUT_MILLIS);

        assertThat(follower.log().status().term()).isEqualTo(term);
    }

    @Test
    void everyMemberIsToldOfTheLeaderAfterAHandover() {
        TestMember first = leader();
        first.log().transferLeadership(Set.of());

        Await.until(
                "every member has announced the new leader",
                () ->
                        nodes.stream()
                                .filter(it -> it.elected && !it.equals(first))
                                .map(it -> it.member.nodeId())
                                .anyMatch(
                                        id -> running().allMatch(it -> it.announcedLeader == id)));
    }

    @Test
    void aLeaseNeedsAMajority() {
        Await.until("a leader has a lease", () -> leader().log().hasLease());
        TestMember leader = leader();

        nodes.stream().filter(it -> !it.equals(leader)).forEach(TestMember::stop);

        Await.until("the lease ends", () -> !leader.log().hasLease());
    }

    @Test
    @Tag("deep")
    void aLeaderKeepsFewEntriesOnItsHeapForAnAbsentFollower() {
        nodes.getFirst().stop();
        List<WeakReference<byte[]>> entries = new ArrayList<>();
        for (int megabytes = 0; megabytes < 120; megabytes += 2) {
            String text = "%20d".formatted(megabytes);
            byte[] entry = Arrays.copyOf(text.getBytes(UTF_8), 2 << 20);
            entries.add(new WeakReference<>(entry));
            commit(text, entry);
        }

        Await.until(
                "at most 32 MB remain",
                () -> {
                    System.gc();
                    return entries.stream().filter(it -> !it.refersTo(null)).count() <= 16;
                });
    }

    @Test
    @Tag("deep")
    void aLeaderPurgesASegmentThatItCannotReadForAFollower() throws IOException {
        TestMember absent = nodes.getFirst();
        absent.stop();
        for (int megabytes = 0; megabytes < 60; megabytes += 2) {
            String text = "%20d".formatted(megabytes);
            commit(text, Arrays.copyOf(text.getBytes(UTF_8), 2 << 20));
        }
        TestMember leader = leader();
        try (var closed = Files.newDirectoryStream(leader.openSegment().getParent(), "log_*-*")) {
            for (Path segment : closed) {
                byte[] bytes = Files.readAllBytes(segment);
                bytes[bytes.length / 2] ^= 1;
                Files.write(segment, bytes);
            }
        }

        absent.start();

        Await.until(
                "the damage is purged, and the follower is told to copy",
                () -> {
                    leader.purge();
                    return absent.behind && leader.log().status().firstIndex() > 20;
                });
    }

    private static void damageLastEntry(TestMember node) throws IOException {
        byte[] bytes = Files.readAllBytes(node.openSegment());
        bytes[bytes.length - 6] ^= 1;
        Files.write(node.openSegment(), bytes);
    }

    /** Returns the running members, after reopening those whose leadership has ended. */
    private Stream<TestMember> running() {
        for (TestMember node : nodes) {
            if (node.runs() && node.ended) {
                node.stop();
                node.start();
            }
        }
        return nodes.stream().filter(TestMember::runs);
    }

    private TestMember leader() {
        List<TestMember> found = new ArrayList<>();
        Await.until(
                "a member is elected",
                () -> found.addAll(running().filter(it -> it.elected).toList()));
        return found.getFirst();
    }

    private void commit(String text) {
        commit(text, text.getBytes(UTF_8));
    }

    private void commit(String text, byte[] entry) {
        Await.until(
                "a leader commits the entry",
                () -> {
                    TestMember leader = leader();
                    leader.log().propose(entry);
                    Await.until(
                            "the proposal has an outcome",
                            () -> leader.ended || leader.applied.contains(text));
                    return leader.applied.contains(text);
                });
        awaitOnAll(text);
    }

    private void awaitOnAll(String text) {
        Await.until(
                "all members are complete and have applied " + text,
                () ->
                        running()
                                .allMatch(
                                        it ->
                                                it.applied.contains(text)
                                                        && !it.log().localStatus().truncated()));
    }
}
