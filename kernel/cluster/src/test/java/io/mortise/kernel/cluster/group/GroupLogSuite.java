// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.spi.testing.SharedFixture;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/**
 * Tests the contract of {@link GroupLog} with three members. The tests share one group, because a
 * real one takes seconds to start. Any leadership may end at any time, as it does on a loaded
 * machine, so the tests reopen members and repeat proposals as the broker would.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("no-rerun")
public abstract class GroupLogSuite {
    /** The size up to which the logs under test must keep entries for other members. */
    public static final long MAX_LOG_BYTES = 24 << 20;

    protected static final int SIZE = 3;

    private static final int SMALL_BYTES = 100;

    private List<Node> nodes = List.of();
    private final SplittableRandom random = new SplittableRandom(1);

    @RegisterExtension
    @SuppressWarnings("this-escape") // JUnit calls the fixture after the construction.
    final SharedFixture fixture = new SharedFixture(this::createGroup, this::stopAll);

    /** Prepares the empty storage of a new group. */
    protected abstract void prepare(Path directory) throws IOException;

    /** Returns a new log on the member's existing storage. */
    protected abstract GroupLog newLog(int nodeId) throws IOException;

    /** Lets the group run until the condition holds, and fails if it never does. */
    protected abstract void runUntil(String what, BooleanSupplier condition);

    /** Releases the resources of the subclass, after all logs have been closed. */
    protected void release() {}

    private void createGroup(Path directory) throws IOException {
        prepare(directory);
        nodes = List.of(new Node(0), new Node(1), new Node(2));
    }

    @BeforeEach
    final void startAll() {
        for (Node node : nodes) {
            node.refusing = false;
            if (node.session == null) {
                node.start();
            }
        }
    }

    private void stopAll() {
        nodes.forEach(Node::stop);
        release();
    }

    @Test
    final void membersApplyEntriesInTheOrderOfTheProposals() {
        List<Content> proposed = commit(20, SMALL_BYTES);
        awaitAgreement();

        for (Node node : nodes) {
            assertThat(node.contents()).containsSubsequence(proposed);
            assertThat(node.applied)
                    .extracting(it -> it.position().index())
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(node.applied).extracting(it -> it.position().term()).isSorted();
        }
    }

    @Test
    final void entryOfTheMaximumSizeReachesAllMembers() {
        List<Content> proposed = commit(1, GroupLog.MAX_ENTRY_BYTES);
        awaitAgreement();

        assertThat(nodes).allSatisfy(it -> assertThat(it.contents()).containsAll(proposed));
    }

    @Test
    final void refusedEntryIsOfferedAgainBeforeLaterOnes() {
        Proposals proposals = commitWhileRefusing(3, SMALL_BYTES, 1);
        List<Content> proposed = proposals.contents();
        Node slow = others(proposals.leader().node).getFirst();
        slow.refusals.set(0);
        await("the entry is offered repeatedly", () -> slow.refusals.get() >= 3);
        assertThat(slow.contents()).doesNotContainAnyElementsOf(proposed);

        slow.refusing = false;
        awaitAgreement();
        assertThat(slow.contents()).containsSubsequence(proposed);
    }

    @Test
    final void electionIsReportedAfterEarlierEntriesAreApplied() {
        Proposals proposals = commitWhileRefusing(3, SMALL_BYTES, 2);
        Session first = proposals.leader();
        List<Node> others = others(first.node);
        first.node.stop();
        await(
                "another member wins an election",
                () -> others.stream().anyMatch(it -> it.status().leader() == it.id));

        others.forEach(it -> it.refusing = false);
        Session second = leader();
        assertThat(second.term).isGreaterThan(first.term);
        assertThat(second.appliedAtElection).containsSubsequence(proposals.contents());
    }

    @Test
    final void restartAppliesTheEntriesAfterThePosition() {
        commit(5, SMALL_BYTES);
        awaitAgreement();
        Node node = follower();
        node.stop();
        List<Applied> before = List.copyOf(node.applied);
        node.applied.subList(before.size() - 3, before.size()).clear();

        node.start();
        await("the entries are applied again", () -> node.applied.size() >= before.size());
        assertThat(List.copyOf(node.applied).subList(0, before.size())).isEqualTo(before);
    }

    @Test
    final void purgeKeepsWhatAStoppedMemberLacksUntilItReturns() throws IOException {
        commit(1, SMALL_BYTES);
        awaitAgreement();
        Node absent = follower();
        absent.stop();
        long needed = absent.position().index() + 1;
        // An implementation may purge only whole files, so these entries fill at least one.
        List<Content> missed = commit(4, GroupLog.MAX_ENTRY_BYTES);
        others(absent).forEach(Node::purge);
        commit(1, SMALL_BYTES);
        for (Node node : others(absent)) {
            assertThat(node.status().firstIndex()).isLessThanOrEqualTo(needed);
        }

        absent.start();
        awaitAgreement();
        assertThat(absent.contents()).containsSubsequence(missed);
        await(
                "all members purge the entries",
                () -> {
                    nodes.forEach(Node::purge);
                    return nodes.stream().allMatch(it -> it.status().firstIndex() > needed);
                });

        absent.stop();
        try (GroupLog log = newLog(absent.id)) {
            assertThatThrownBy(() -> log.start(Position.NONE, Set.of(), new Session(absent, log)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("lacks entry 0");
        }
    }

    @Test
    final void memberBehindThePurgedLogContinuesAfterACopy() {
        commit(1, SMALL_BYTES);
        awaitAgreement();
        Node absent = follower();
        absent.stop();
        long needed = absent.position().index() + 1;
        commit((int) (MAX_LOG_BYTES / GroupLog.MAX_ENTRY_BYTES) + 4, GroupLog.MAX_ENTRY_BYTES);
        await(
                "the others purge what the member lacks",
                () -> {
                    others(absent).forEach(Node::purge);
                    return others(absent).stream()
                            .allMatch(it -> it.status().firstIndex() > needed);
                });

        absent.start();
        await("the member learns that it is behind", () -> requireNonNull(absent.session).behind);
        absent.stop();
        absent.copyFrom(leader().node);
        absent.start();
        absent.stop(); // Its log may still be empty.
        absent.start();
        List<Content> later = commit(2, SMALL_BYTES);
        awaitAgreement();

        assertThat(absent.contents()).containsSubsequence(later);
        assertThat(absent.status().firstIndex()).isGreaterThan(needed);
    }

    @Test
    final void copyKeepsALogThatHasItsPosition() {
        commit(3, SMALL_BYTES);
        awaitAgreement();
        Node node = follower();
        List<Applied> before = List.copyOf(node.applied);
        long firstIndex = node.status().firstIndex();
        node.stop();
        node.applied.removeLast();
        node.copied = node.position();

        node.start();
        await("the last entry is applied again", () -> node.applied.size() >= before.size());

        assertThat(List.copyOf(node.applied).subList(0, before.size())).isEqualTo(before);
        assertThat(node.status().firstIndex()).isEqualTo(firstIndex);
    }

    @Test
    final void transferMakesAnotherMemberTheLeader() {
        commit(1, SMALL_BYTES);
        awaitAgreement();
        Session first = leader();
        runUntil(
                "the leadership ends",
                () -> {
                    first.log.transferLeadership(Set.of());
                    return first.ended;
                });
        first.node.stop();

        assertThat(leader().term).isGreaterThan(first.term);
    }

    @Test
    final void lossOfTheMajorityEndsTheLeader() {
        Session leader = leader();
        others(leader.node).forEach(Node::stop);
        byte[] entry = newEntry(SMALL_BYTES);
        Content content = Content.of(ByteBuffer.wrap(entry));
        leader.log.propose(entry);

        runUntil("the leadership ends", () -> leader.ended);
        assertThat(leader.node.contents()).doesNotContain(content);
    }

    /** Like {@link #runUntil}, but reopens the members whose leadership has ended. */
    private void await(String what, BooleanSupplier condition) {
        runUntil(
                what,
                () -> {
                    nodes.forEach(Node::reopenIfEnded);
                    return condition.getAsBoolean();
                });
    }

    private Session leader() {
        List<Session> found = new ArrayList<>();
        await(
                "a member is elected",
                () -> {
                    for (Node node : nodes) {
                        Session session = node.session;
                        if (session != null
                                && session.term >= 0
                                && node.status().leader() == node.id) {
                            found.add(session);
                        }
                    }
                    return !found.isEmpty();
                });
        return found.getFirst();
    }

    private Node follower() {
        return others(leader().node).getFirst();
    }

    private List<Node> others(Node node) {
        return nodes.stream().filter(it -> !it.equals(node)).toList();
    }

    private List<Content> commit(int count, int bytes) {
        return commitWhileRefusing(count, bytes, 0).contents();
    }

    /**
     * Proposes new entries until a leader has applied all those of one attempt.
     *
     * @param refusing the number of that leader's followers that refuse to apply entries
     */
    private Proposals commitWhileRefusing(int count, int bytes, int refusing) {
        for (int attempt = 0; attempt < 10; attempt++) {
            Session leader = leader();
            others(leader.node).subList(0, refusing).forEach(it -> it.refusing = true);
            List<Content> proposed = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] entry = newEntry(bytes);
                proposed.add(Content.of(ByteBuffer.wrap(entry)));
                leader.log.propose(entry);
            }
            BooleanSupplier applied = () -> leader.node.contents().containsAll(proposed);
            runUntil("the proposals have an outcome", () -> leader.ended || applied.getAsBoolean());
            if (applied.getAsBoolean()) {
                return new Proposals(leader, proposed);
            }
            // A refusing member could win the next election, and would never report it.
            nodes.forEach(it -> it.refusing = false);
        }
        throw new AssertionError("no leader has committed its proposals");
    }

    private byte[] newEntry(int bytes) {
        byte[] entry = new byte[bytes];
        random.nextBytes(entry);
        return entry;
    }

    private void awaitAgreement() {
        await(
                "all members have applied the same entries",
                () -> nodes.stream().map(it -> List.copyOf(it.applied)).distinct().count() == 1);
    }

    private record Content(int bytes, long crc) {
        static Content of(ByteBuffer entry) {
            var crc = new CRC32C();
            crc.update(entry.duplicate());
            return new Content(entry.remaining(), crc.getValue());
        }
    }

    private record Proposals(Session leader, List<Content> contents) {}

    private record Applied(Position position, Content content) {}

    /** A member and the entries that it has applied, across its restarts. */
    private final class Node {
        final int id;
        final List<Applied> applied = new CopyOnWriteArrayList<>();
        final AtomicInteger refusals = new AtomicInteger();
        volatile boolean refusing;
        @Nullable Session session;
        @Nullable Position copied;

        Node(int id) {
            this.id = id;
        }

        void start() {
            try {
                var started = new Session(this, newLog(id));
                if (position().equals(copied)) {
                    started.log.skipTo(position());
                }
                started.log.start(position(), Set.of(), started);
                session = started;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void stop() {
            Session stopped = session;
            session = null;
            try {
                if (stopped != null) {
                    stopped.log.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void copyFrom(Node source) {
            applied.clear();
            applied.addAll(source.applied);
            copied = position();
        }

        void reopenIfEnded() {
            if (session != null && session.ended) {
                stop();
                start();
            }
        }

        void purge() {
            try {
                if (session != null) {
                    session.log.purge(position());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        GroupStatus status() {
            return session == null ? GroupStatus.UNKNOWN : session.log.status();
        }

        Position position() {
            return applied.isEmpty() ? Position.NONE : applied.getLast().position();
        }

        List<Content> contents() {
            return applied.stream().map(Applied::content).toList();
        }
    }

    /** One instance of a member's log, and its events. */
    private static final class Session implements GroupLog.Listener {
        final Node node;
        final GroupLog log;
        volatile List<Content> appliedAtElection = List.of();
        volatile long term = -1;
        volatile boolean ended;
        volatile boolean behind;

        Session(Node node, GroupLog log) {
            this.node = node;
            this.log = log;
        }

        @Override
        public boolean apply(Position position, ByteBuffer entry) {
            if (node.refusing) {
                node.refusals.incrementAndGet();
                return false;
            }
            return node.applied.add(new Applied(position, Content.of(entry)));
        }

        @Override
        public void elected(long wonTerm) {
            appliedAtElection = node.contents();
            term = wonTerm;
        }

        @Override
        public void ended(String why) {
            ended = true;
        }

        @Override
        public void behind(String why) {
            behind = true;
        }
    }
}
