// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.group;

import io.mortise.kernel.cluster.group.GroupLog.Position;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Raft group for simulations. It is one list of entries, and a random generator makes the choices
 * that the contract of {@link GroupLog} leaves open: when entries commit, which uncommitted entries
 * survive an election, who leads, when a deposed leader learns of it, how far followers lag, and
 * how much is purged. Listeners are called only within {@link #step}. Not thread-safe.
 */
public final class SimulatedGroup {
    private static final int MAX_NOTICE_STEPS = 60;

    /** An entry, whose data is null if it begins a term or changes the voters. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Entry(long term, byte @Nullable [] data, Set<MemberId> voters) {}

    /** The state of a member that survives its restarts. */
    private static final class Member {
        final int nodeId;
        final MemberId id;
        long firstIndex;
        long commitIndex = -1;
        boolean isolated;
        @Nullable Session session;

        Member(int nodeId, long disk) {
            this.id = new MemberId(nodeId, HexFormat.of().toHexDigits(disk));
            this.nodeId = nodeId;
        }
    }

    private final long maxLogBytes;
    private final Set<MemberId> founders;
    private final RandomGenerator random;
    private final List<Member> members = new ArrayList<>();
    private final List<Entry> entries = new ArrayList<>();

    /** Proposals of deposed leaders that a later leader will append. */
    private final List<byte[]> lateProposals = new ArrayList<>();

    private long term;
    private long commitIndex = -1;
    private @Nullable Session leader;

    /** The member that has handed its leadership over and does not stand in the next election. */
    private @Nullable Member resigned;

    private boolean lossy;

    /**
     * Creates a group whose members have the node ids from 0 to {@code size - 1}.
     *
     * @param maxLogBytes the size up to which a member keeps entries for the others
     */
    public SimulatedGroup(int size, long maxLogBytes, RandomGenerator random) {
        this.maxLogBytes = maxLogBytes;
        this.random = random;
        for (int nodeId = 0; nodeId < size; nodeId++) {
            members.add(new Member(nodeId, 0));
        }
        this.founders = members.stream().map(it -> it.id).collect(Collectors.toSet());
    }

    /** Returns the member that a node's current disk is, or would be. */
    public MemberId id(int nodeId) {
        return members.get(nodeId).id;
    }

    /** Gives a stopped node an empty disk, which is not a voter. */
    public void emptyDisk(int nodeId) {
        members.set(nodeId, new Member(nodeId, random.nextLong()));
    }

    private Set<MemberId> votersAt(long index) {
        return index < 0 ? founders : entries.get((int) index).voters();
    }

    /** Returns the latest voters, which may not be committed. */
    public Set<MemberId> voters() {
        return votersAt(entries.size() - 1L);
    }

    /** Returns a new log of a member, which is not started yet. */
    public GroupLog newLog(int nodeId) {
        return new Session(members.get(nodeId));
    }

    /** Sets whether proposals are sometimes dropped, or appended in a later term. */
    public void setLossy(boolean enabled) {
        lossy = enabled;
    }

    /** Cuts a member off from the others, or reconnects it. */
    public void setIsolated(int nodeId, boolean isolated) {
        members.get(nodeId).isolated = isolated;
        deposeWithoutMajority();
    }

    /** Ends the current leadership. The leader learns of it some steps later. */
    public void depose() {
        leader = null;
    }

    public long term() {
        return term;
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Returns the index of the oldest entry that a member has not purged. */
    public long firstIndex(int nodeId) {
        return members.get(nodeId).firstIndex;
    }

    /** Performs one of the possible events. Returns false if there is none. */
    public boolean step() {
        List<BooleanSupplier> events = new ArrayList<>();
        events.add(this::elect);
        events.add(this::commit);
        events.add(this::appendLateProposal);
        for (Member member : members) {
            Session session = member.session;
            if (session != null) {
                events.add(session::replicate);
                events.add(session::applyNext);
                events.add(session::noticeEnd);
            }
        }
        while (!events.isEmpty()) {
            if (events.remove(random.nextInt(events.size())).getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private List<Session> connected() {
        List<Session> connected = new ArrayList<>();
        for (Member member : members) {
            if (member.session != null && !member.isolated) {
                connected.add(member.session);
            }
        }
        return connected;
    }

    private boolean hasMajority() {
        return Stream.of(voters(), votersAt(commitIndex))
                .allMatch(
                        ids ->
                                connected().stream()
                                                .filter(it -> ids.contains(it.member.id))
                                                .count()
                                        > ids.size() / 2);
    }

    private void deposeWithoutMajority() {
        if (leader != null && !(hasMajority() && connected().contains(leader))) {
            depose();
        }
    }

    private boolean elect() {
        if (leader != null || !hasMajority()) {
            return false;
        }
        List<Session> candidates = connected();
        candidates.removeIf(
                it ->
                        !voters().contains(it.member.id)
                                || !votersAt(commitIndex).contains(it.member.id));
        if (candidates.size() > 1) {
            candidates.removeIf(it -> it.member.equals(resigned));
        }
        resigned = null;
        int survivingEnd = random.nextInt((int) commitIndex + 1, entries.size() + 1);
        List<Entry> lost = entries.subList(survivingEnd, entries.size());
        for (Entry entry : lost) {
            if (entry.data() != null) {
                maybeDeliverLate(entry.data());
            }
        }
        lost.clear();
        term += 1 + random.nextInt(2);
        entries.add(new Entry(term, null, voters()));
        Session winner = candidates.get(random.nextInt(candidates.size()));
        winner.wonTerm = term;
        leader = winner;
        return true;
    }

    private void maybeDeliverLate(byte[] proposal) {
        if (lossy && random.nextInt(3) == 0) {
            lateProposals.add(proposal);
        }
    }

    private boolean appendLateProposal() {
        if (leader == null || lateProposals.isEmpty()) {
            return false;
        }
        entries.add(new Entry(term, lateProposals.removeFirst(), voters()));
        return true;
    }

    private boolean commit() {
        long lastIndex = entries.size() - 1L;
        if (leader == null || commitIndex == lastIndex) {
            return false;
        }
        commitIndex = random.nextLong(commitIndex + 1, lastIndex + 1);
        return true;
    }

    /** A member's log from one start until it is closed. */
    private final class Session implements GroupLog {
        private final Member member;
        private @Nullable Listener listener;
        private long nextIndex;

        /** The last term whose election this session has won, or -1. */
        private long wonTerm = -1;

        /** The term that was passed to {@link Listener#elected}, or -1. */
        private long reportedTerm = -1;

        private boolean droppedProposal;
        private boolean reportedBehind;

        /** The number of steps until the end of the leadership is reported; -1 after that. */
        private int noticeSteps = random.nextInt(MAX_NOTICE_STEPS);

        Session(Member member) {
            this.member = member;
        }

        /** The simulation does not know which member has an uncommitted entry. */
        @Override
        public Position lastPosition() {
            return member.commitIndex < 0
                    ? Position.NONE
                    : new Position(
                            entries.get((int) member.commitIndex).term(), member.commitIndex);
        }

        @Override
        public void read(long from, long to, BiConsumer<Position, ByteBuffer> reader) {
            for (long index = from; index <= to; index++) {
                Entry entry = entries.get((int) index);
                byte[] data = entry.data();
                if (data != null) {
                    reader.accept(
                            new Position(entry.term(), index),
                            ByteBuffer.wrap(data).asReadOnlyBuffer());
                }
            }
        }

        @Override
        public void skipTo(Position copied) {
            if (copied.index() > member.commitIndex) {
                member.commitIndex = copied.index();
                member.firstIndex = copied.index() + 1;
            }
        }

        @Override
        public void start(Position applied, Set<MemberId> voters, Listener newListener)
                throws IOException {
            if (member.session != null) {
                throw new IllegalStateException("node " + member.nodeId + " has joined already");
            }
            if (applied.index() + 1 < member.firstIndex) {
                throw new IOException("its log lacks entry " + (applied.index() + 1));
            }
            if (applied.index() > member.commitIndex) {
                throw new IOException("its log ends before its checkpoint");
            }
            if (applied.index() < 0 && !founders.contains(member.id)) {
                throw new LogGapException("it must first copy");
            }
            if (!votersAt(applied.index()).equals(voters.isEmpty() ? founders : voters)) {
                throw new IllegalStateException("the checkpoint has the wrong voters " + voters);
            }
            listener = newListener;
            nextIndex = applied.index() + 1;
            member.session = this;
        }

        private boolean leadsReportedTerm() {
            return equals(leader) && term == reportedTerm;
        }

        @Override
        public void propose(byte[] entry) {
            if (reportedTerm < 0 || entry.length > MAX_ENTRY_BYTES) {
                throw new IllegalStateException("the proposal violates the contract");
            }
            if (!leadsReportedTerm()) {
                maybeDeliverLate(entry);
            } else if (lossy && random.nextInt(100) == 0) {
                droppedProposal = true;
            } else {
                entries.add(new Entry(term, entry, SimulatedGroup.this.voters()));
            }
        }

        boolean replicate() {
            if (member.isolated
                    || member.commitIndex == commitIndex
                    || !SimulatedGroup.this.voters().contains(member.id)) {
                return false;
            }
            if (leader != null && leader.member.firstIndex > member.commitIndex + 1) {
                return reportBehind();
            }
            member.commitIndex = random.nextLong(member.commitIndex + 1, commitIndex + 1);
            return true;
        }

        private boolean reportBehind() {
            if (listener == null || reportedBehind) {
                return false;
            }
            reportedBehind = true;
            listener.behind("the leader has purged entry " + (member.commitIndex + 1));
            return true;
        }

        boolean applyNext() {
            if (listener == null || nextIndex > member.commitIndex) {
                return false;
            }
            Entry entry = entries.get((int) nextIndex);
            byte[] data = entry.data();
            if (data != null) {
                var position = new Position(entry.term(), nextIndex);
                if (!listener.apply(position, ByteBuffer.wrap(data).asReadOnlyBuffer())) {
                    return false;
                }
            } else {
                listener.votersCommitted(entry.voters());
                if (entry.term() == wonTerm && reportedTerm < 0) {
                    reportedTerm = wonTerm;
                    listener.elected(wonTerm);
                }
            }
            nextIndex++;
            return true;
        }

        boolean noticeEnd() {
            boolean over = reportedTerm >= 0 && (droppedProposal || !leadsReportedTerm());
            if (listener == null || !over || noticeSteps < 0) {
                return false;
            }
            if (--noticeSteps < 0) {
                listener.ended("it lost the leadership of term " + reportedTerm);
            }
            return true;
        }

        @Override
        public void purge(Position checkpoint) {
            long limit = checkpoint.index();
            for (Member other : members) {
                limit = Math.min(limit, other.commitIndex);
            }
            limit = Math.min(checkpoint.index(), Math.max(limit, lastIndexBeyondLimit()));
            if (limit >= member.firstIndex) {
                member.firstIndex =
                        random.nextBoolean()
                                ? limit + 1
                                : random.nextLong(member.firstIndex, limit + 1);
            }
        }

        private long lastIndexBeyondLimit() {
            long bytes = 0;
            for (long index = member.commitIndex; index >= member.firstIndex; index--) {
                byte[] data = entries.get((int) index).data();
                bytes += data == null ? 0 : data.length;
                if (bytes > maxLogBytes) {
                    return index;
                }
            }
            return -1;
        }

        @Override
        public Voters voters() {
            Set<MemberId> latest = SimulatedGroup.this.voters();
            return leadsReportedTerm()
                    ? new Voters(latest, commitIndex, latest.equals(votersAt(commitIndex)))
                    : Voters.UNKNOWN;
        }

        @Override
        public CompletionStage<Void> changeVoters(Set<MemberId> expected, Set<MemberId> next) {
            if (!voters().settled()
                    || !voters().ids().equals(expected)
                    || Math.abs(next.size() - expected.size()) != 1
                    || !next.contains(member.id)) {
                throw new IllegalStateException("the change violates the contract");
            }
            entries.add(new Entry(term, null, Set.copyOf(next)));
            deposeWithoutMajority();
            return CompletableFuture.failedFuture(new IOException("the outcome is not known yet"));
        }

        @Override
        public void transferLeadership(Set<Integer> preferred) {
            if (equals(leader)) {
                resigned = member;
                depose();
            }
        }

        @Override
        public GroupStatus status() {
            if (listener == null) {
                return GroupStatus.UNKNOWN;
            }
            Map<Integer, Long> commitIndexes = new HashMap<>();
            members.forEach(it -> commitIndexes.put(it.nodeId, it.commitIndex));
            int leaderId = leader == null ? -1 : leader.member.nodeId;
            return new GroupStatus(leaderId, term, member.firstIndex, commitIndexes);
        }

        @Override
        public LocalLogStatus localStatus() {
            return LocalLogStatus.UNKNOWN;
        }

        @Override
        public boolean hasLease() {
            return leadsReportedTerm();
        }

        @Override
        public void close() {
            listener = null;
            if (equals(member.session)) {
                member.session = null;
                deposeWithoutMajority();
            }
        }
    }
}
