// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A real Ratis server on loopback, whose forces and whose applying a test can suspend. */
final class TestMember implements GroupLog.Listener, AutoCloseable {
    final Member member;
    final Path root;

    /** The applied entries as text, since the last start. */
    final List<String> applied = new CopyOnWriteArrayList<>();

    /** The contents of Ratis' record of the vote when its folder was last forced. */
    volatile String durableVote = "";

    volatile boolean holdsForces;
    volatile boolean isForceHeld;
    volatile boolean refusesEntries;
    volatile boolean elected;
    volatile boolean ended;
    volatile int announcedLeader = -1;
    volatile boolean behind;
    volatile Position position = Position.NONE;

    volatile Set<MemberId> voters = Set.of();

    // The next start uses these.
    Set<MemberId> founders;
    long maxLogBytes = 1 << 30;
    Position copiedUpTo = Position.NONE;
    Set<MemberId> copiedVoters = Set.of();

    private final List<Member> members;
    private final int electionTimeoutMillis;
    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("ratis-test");
    private volatile @Nullable RatisGroupLog log;

    TestMember(Path directory, List<Member> members, int nodeId, int electionTimeoutMillis) {
        this.root = directory.resolve("node" + nodeId);
        this.members = members;
        this.founders = group(members, nodeId).founders();
        this.member = members.get(nodeId);
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    static List<Member> threeMembers() {
        return IntStream.range(0, 3)
                .mapToObj(
                        id ->
                                new Member(
                                        id,
                                        "disk" + id,
                                        "127.0.0.1",
                                        FreePorts.range(1),
                                        Membership.VOTER))
                .toList();
    }

    static GroupMembers group(List<Member> founders, int nodeId) {
        return new GroupMembers(
                founders.stream().map(Member::id).collect(Collectors.toSet()),
                founders.get(nodeId),
                () -> founders);
    }

    void start() {
        applied.clear();
        elected = false;
        ended = false;
        try {
            log =
                    new RatisGroupLog(
                            new ObservedFiles(),
                            root,
                            new GroupMembers(founders, member, () -> members),
                            null,
                            electionTimeoutMillis,
                            maxLogBytes,
                            new SystemClock(),
                            scheduler);
            if (copiedUpTo.index() >= 0) {
                log.skipTo(copiedUpTo);
            }
            log.start(copiedUpTo, copiedVoters, this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean runs() {
        return log != null;
    }

    RatisGroupLog log() {
        return requireNonNull(log);
    }

    Path openSegment() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(it -> it.toString().contains("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    void purge() {
        try {
            log().purge(position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stop() {
        holdsForces = false;
        try (RatisGroupLog _ = log) {
            log = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stop();
        scheduler.close();
    }

    @Override
    public boolean apply(Position at, ByteBuffer entry) {
        if (refusesEntries) {
            return false;
        }

        position = at;
        return applied.add(
                UTF_8.decode(entry.slice(entry.position(), Math.min(20, entry.remaining())))
                        .toString());
    }

    @Override
    public void votersCommitted(Set<MemberId> committed) {
        voters = committed;
    }

    @Override
    public void leaderChanged() {
        RatisGroupLog running = log;
        if (running != null) {
            announcedLeader = running.status().leader();
        }
    }

    @Override
    public void elected(long term) {
        elected = true;
    }

    @Override
    public void ended(String why) {
        ended = true;
    }

    @Override
    public void behind(String why) {
        behind = true;
    }

    private final class ObservedFiles extends ForwardingFileLayer {
        ObservedFiles() throws IOException {
            super(new DiskFileLayer(root));
        }

        /** Ratis' log writer asks for the open segment just before it writes and forces entries. */
        @Override
        public boolean exists(String path) throws IOException {
            if (path.contains("log_inprogress_")) {
                isForceHeld = holdsForces;
                Await.until("the force may continue", () -> !holdsForces);
            }
            return super.exists(path);
        }

        @Override
        public void forceDirectory(String directory) throws IOException {
            if (directory.endsWith("current")) {
                durableVote = Files.readString(root.resolve(directory).resolve("raft-meta"));
            }
            super.forceDirectory(directory);
        }
    }
}
