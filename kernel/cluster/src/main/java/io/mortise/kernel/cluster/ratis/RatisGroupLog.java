// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.group.LocalLogStatus;
import io.mortise.kernel.cluster.group.LogGapException;
import io.mortise.kernel.cluster.group.LogLostException;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.group.Voters;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The group log of a cluster, on one Ratis server with one group. */
public final class RatisGroupLog implements GroupLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisGroupLog.class);

    private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Ratis keeps about 100 bytes on the heap for each entry of its log. */
    private static final long MAX_ENTRIES = 200_000;

    /** A follower that receives none of the committed entries for so many timeouts is behind. */
    private static final int STALLED_TIMEOUTS = 30;

    private final FileLayer files;
    private final Path root;
    private final Clock clock;
    private final VoteRestriction votes;
    private final LeaderLease lease;
    private final TermFile termFile;
    private final GroupMembers members;
    private final RaftGroupId groupId;

    private final RaftFolder folder;

    private final Segments segments;
    private final long maxBytes;

    private final RaftPeerId selfId;
    private final @Nullable ClusterKey key;
    private final int electionTimeoutMillis;
    private final Scheduler scheduler;
    private final ClientId client = ClientId.randomId();
    private final CacheEviction eviction = new CacheEviction();
    private final AtomicLong calls = new AtomicLong();
    private volatile @Nullable Running running;
    private volatile List<Registration> tasks = List.of();
    private volatile long purgedIndex = -1;
    private volatile boolean skipped;
    private volatile long sizeInBytes;

    /** Entries below this index are kept for no other member, because one of them is damaged. */
    private volatile long unreadableBelow;

    // Used only by the task that purges.
    private Position measuredCheckpoint = Position.NONE;
    private long firstIndexWithinLimit;

    // Used only by the task that watches.
    private long watchedNextIndex;
    private long stalledNanos;

    private record Running(
            RaftServer server,
            ServerSockets sockets,
            RaftServer.Division division,
            ListenerStateMachine machine,
            PeerConnections connections,
            LeaderCommands commands) {}

    /**
     * Creates the log without starting it.
     *
     * @param files the folder of the cluster's files
     * @param root the path of that folder
     * @param key the key for mutual TLS, or null for plain connections
     * @param maxBytes the size up to which the log keeps entries for other members
     */
    public RatisGroupLog(
            FileLayer files,
            Path root,
            GroupMembers members,
            @Nullable ClusterKey key,
            int electionTimeoutMillis,
            long maxBytes,
            Clock clock,
            Scheduler scheduler) {
        this.files = files;
        this.root = root;
        this.clock = clock;
        this.votes = new VoteRestriction(files);
        this.lease = new LeaderLease(clock, electionTimeoutMillis);
        this.members = members;
        this.groupId = members.groupId();
        this.folder = new RaftFolder(files, groupId.getUuid());
        this.termFile = folder.termFile();
        this.segments = folder.segments();
        this.maxBytes = maxBytes;
        this.selfId = members.selfId();
        this.key = key;
        this.electionTimeoutMillis = electionTimeoutMillis;
        this.scheduler = scheduler;
    }

    @Override
    public void skipTo(Position copied) {
        skipped = true;
    }

    @Override
    public void start(Position applied, Set<MemberId> voters, Listener listener)
            throws IOException {
        ExitUtils.disableSystemExit(); // Ratis would end the process if its port is in use
        Set<MemberId> initial = voters.isEmpty() ? members.founders() : voters;
        boolean formatted = prepare(applied, initial);
        var sync = new LogDirectorySync(files, folder.path(), segments);
        var backlog = new ApplyBacklog(applied.index());
        var writers = new SegmentWriters(files, root, segments);
        var machine = new ListenerStateMachine(applied, listener, sync, writers, backlog, clock);
        var grace = new PauseGrace(clock, electionTimeoutMillis);
        var gate =
                new RequestGate(
                        groupId,
                        sync,
                        backlog,
                        votes,
                        lease,
                        grace,
                        failure -> machine.notifyLogFailed(rootCause(failure), null));
        var sockets = new ServerSockets();
        var guards =
                new GuardedTransport.Guards(
                        members, gate, votes, lease, sync, index -> unreadableBelow = index);
        RaftServer server = null;
        ElectionTimer timer;
        try {
            server = newServer(sockets, machine, guards, initial, formatted);
            RaftServer.Division division = server.getDivision(groupId);
            timer =
                    new ElectionTimer(
                            division, guards, grace, electionTimeoutMillis, clock, scheduler);
            running =
                    new Running(
                            server,
                            sockets,
                            division,
                            machine,
                            new PeerConnections(division, silenceMillis()),
                            new LeaderCommands(division, members, electionTimeoutMillis));

            server.start();
            machine.started(division.getRaftLog());
            if (!termFile.exists()) {
                sync.forceParents();
            }
            termFile.save(division.getInfo().getCurrentTerm());
            sizeInBytes = segments.sizeInBytes();
        } catch (IOException | RuntimeException e) {
            running = null;
            machine.detach();
            close(server, sockets);
            throw e instanceof IOException known
                    ? known
                    : new IOException(
                            "Raft cannot start on "
                                    + members.self().address()
                                    + ": "
                                    + PlainFailure.text(rootCause(e)),
                            e);
        }
        timer.start();
        tasks =
                List.of(
                        timer::close,
                        repeat(this::watch, WATCH_NANOS),
                        repeat(_ -> grace.tick(), PauseGrace.TICK_NANOS),
                        repeat(this::updateVoteRestriction, WATCH_NANOS),
                        repeat(now -> eviction.run(now.division()), WATCH_NANOS),
                        repeat(now -> now.commands().updateListeners(), WATCH_NANOS),
                        repeat(this::saveTerm, 2 * WATCH_NANOS),
                        repeat(_ -> measure(), 25 * WATCH_NANOS),
                        repeat(
                                now -> now.connections().dropSilent(),
                                TimeUnit.MILLISECONDS.toNanos(silenceMillis())));
    }

    /** Returns false if Ratis must create its files. */
    private boolean prepare(Position applied, Set<MemberId> voters) throws IOException {
        boolean formatted = folder.prepare(applied, skipped, members.self().id(), votes);
        // The data of a single founder is in no entry.
        if (applied.index() < 0 && (voters.size() == 1 || !voters.contains(members.self().id()))) {
            throw new LogGapException("it must first copy the cluster's data");
        }
        if (votes.isActive()
                && voters.equals(Set.of(members.self().id()))
                && !members.otherVoters().isEmpty()) {
            throw new LogLostException(
                    "its Raft log may have lost the addition of the other voters");
        }
        if (!voters.contains(members.self().id())) {
            folder.writeVoters(applied, members.peers(voters), members.listeners());
        }
        return formatted;
    }

    /** Repeats a task while the server runs. Each has its own turn, because any may block. */
    private Registration repeat(Consumer<Running> task, long intervalNanos) {
        return scheduler.repeat(
                () -> {
                    Running now = running;
                    if (now != null) {
                        task.accept(now);
                    }
                },
                intervalNanos);
    }

    private void updateVoteRestriction(Running now) {
        try {
            votes.update(
                    now.division(),
                    GuardedTransport.grpc(now.server()),
                    members.peers(members.otherVoters()));
        } catch (IOException e) {
            now.machine().notifyLogFailed(e, null);
        }
    }

    private long silenceMillis() {
        return 4L * electionTimeoutMillis;
    }

    private RaftServer newServer(
            ServerSockets sockets,
            ListenerStateMachine machine,
            GuardedTransport.Guards guards,
            Set<MemberId> voters,
            boolean formatted)
            throws IOException {
        RaftProperties properties =
                RatisProperties.of(
                        members.self(), root.resolve(RaftFolder.DIRECTORY), electionTimeoutMillis);
        if (voters.equals(Set.of(members.self().id())) && members.otherVoters().isEmpty()) {
            RatisProperties.electAtOnce(properties);
        }
        var parameters = new Parameters();
        GuardedTransport.install(properties, parameters, guards);
        sockets.install(parameters);
        if (key != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters, new GrpcTlsConfig(key.keyManager(), key.trustManager(), true));
        }

        return RaftServer.newBuilder()
                .setServerId(selfId)
                .setGroup(
                        RaftGroup.valueOf(
                                groupId,
                                voters.contains(members.self().id())
                                        ? members.peers(voters)
                                        : List.of()))
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachine(machine)
                .setOption(formatted ? StartupOption.RECOVER : StartupOption.FORMAT)
                .build();
    }

    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : rootCause(cause);
    }

    /** Reports what Ratis does not notify: a closed server, and a leadership that ended at once. */
    private void watch(Running now) {
        long leaderTerm = now.machine().leaderTerm();
        DivisionInfo info = now.division().getInfo();
        if (!info.isAlive() || now.server().getLifeCycleState().isClosingOrClosed()) {
            now.machine().end("its Raft server has closed after an error");
        } else if (leaderTerm >= 0 && (!info.isLeader() || info.getCurrentTerm() != leaderTerm)) {
            now.machine().end("it lost the leadership of term " + leaderTerm);
        } else {
            watchForStall(now);
        }
    }

    /**
     * Ratis neither sends entries nor requests a copy if a follower's checkpoint ends exactly where
     * the leader's log begins.
     */
    private void watchForStall(Running now) {
        GroupStatus status = status();
        long nextIndex = now.division().getRaftLog().getNextIndex();
        boolean lacksEntries =
                status.commitIndexes().getOrDefault(status.leader(), -1L) >= nextIndex;
        stalledNanos =
                lacksEntries && nextIndex == watchedNextIndex ? stalledNanos + WATCH_NANOS : 0;
        watchedNextIndex = nextIndex;
        if (TimeUnit.NANOSECONDS.toMillis(stalledNanos)
                > STALLED_TIMEOUTS * (long) electionTimeoutMillis) {
            now.machine().behind("the leader does not send it entry " + nextIndex);
        }
    }

    private void measure() {
        try {
            sizeInBytes = segments.sizeInBytes();
        } catch (IOException e) {
            LOG.debug("Cannot measure the Raft log", e);
        }
    }

    private void saveTerm(Running now) {
        try {
            termFile.save(now.division().getInfo().getCurrentTerm());
        } catch (IOException e) {
            now.machine().end("its Raft term cannot be saved: " + PlainFailure.text(e));
        }
    }

    @Override
    public void propose(byte[] entry) {
        Running now = running;
        if (now == null) {
            return;
        }
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(selfId)
                        .setGroupId(groupId)
                        .setCallId(calls.incrementAndGet())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        try {
            // The division appends on this thread. The server would use a pool and lose the order.
            var _ =
                    ((RaftClientAsynchronousProtocol) now.division())
                            .submitClientRequestAsync(request)
                            .whenComplete((reply, failure) -> proposed(now, reply, failure));
        } catch (IOException e) {
            proposed(now, null, e);
        }
    }

    private static void proposed(
            Running running, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (reply == null || !reply.isSuccess()) {
            running.machine()
                    .end(
                            "the group refused an entry: "
                                    + (reply == null ? failure : reply.getException()));
        }
    }

    RaftLog openLog() throws IOException {
        Running now = running;
        if (now == null || !now.machine().hasStarted()) {
            throw new IOException("its Raft log is not open");
        }
        return now.division().getRaftLog();
    }

    @Override
    public Position lastPosition() throws IOException {
        TermIndex last = openLog().getLastEntryTermIndex();
        return last == null ? Position.NONE : new Position(last.getTerm(), last.getIndex());
    }

    @Override
    public void read(long from, long to, BiConsumer<Position, ByteBuffer> reader)
            throws IOException {
        RaftLog log = openLog();
        for (long index = from; index <= to; index++) {
            LogEntryProto entry = log.get(index);
            if (entry == null) {
                throw new IOException("its Raft log lacks entry " + index);
            }
            if (entry.hasStateMachineLogEntry()) {
                reader.accept(
                        new Position(entry.getTerm(), index),
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            }
        }
    }

    @Override
    public void purge(Position checkpoint) throws IOException {
        Running now = running;
        Map<Integer, Long> committed = status().commitIndexes();
        if (now == null || committed.isEmpty()) {
            return;
        }
        RaftLog log = now.division().getRaftLog();
        if (!checkpoint.equals(measuredCheckpoint)) {
            measuredCheckpoint = checkpoint;
            firstIndexWithinLimit =
                    Math.max(segments.firstIndexWithin(maxBytes), log.getNextIndex() - MAX_ENTRIES);
        }
        // The last entry that all members have stays, because a leader sends it as the previous
        // one.
        long needed =
                committed.size() < members.wanted().get().size()
                        ? 0
                        : Collections.min(committed.values());
        needed = Math.max(needed, unreadableBelow);
        long index = Math.min(checkpoint.index(), Math.max(needed, firstIndexWithinLimit)) - 1;
        if (index > purgedIndex && index >= log.getStartIndex()) {
            purgedIndex = index;
            var _ = log.purge(index);
        }
    }

    @Override
    public void transferLeadership(Set<Integer> preferred) {
        Running now = running;
        if (now != null && now.division().getInfo().isLeader()) {
            now.commands().transferLeadership(preferred, status().commitIndexes());
        }
    }

    @Override
    public CompletionStage<Void> changeVoters(Set<MemberId> expected, Set<MemberId> next) {
        Running now = running;
        if (now == null) {
            return CompletableFuture.failedFuture(new IOException("the Raft log is closed"));
        }
        return now.commands()
                .changeVoters(expected, next)
                .thenRunAsync(
                        () -> {
                            if (!now.commands().sendsToAll(next)) {
                                now.machine().end("it sends no entries to the new voter");
                            }
                        },
                        scheduler::execute);
    }

    @Override
    public Voters voters() {
        Running now = running;
        if (now == null || !now.machine().hasStarted()) {
            return Voters.UNKNOWN;
        }
        RaftConfiguration voters = now.division().getRaftConf();
        return new Voters(
                voters.getCurrentPeers().stream()
                        .map(it -> GroupMembers.id(it.getId()))
                        .collect(Collectors.toSet()),
                voters.getLogEntryIndex(),
                voters.getPreviousPeers().isEmpty()
                        && voters.getLogEntryIndex()
                                <= now.division().getRaftLog().getLastCommittedIndex());
    }

    @Override
    public GroupStatus status() {
        Running now = running;
        if (now == null || !now.machine().hasStarted() || !now.division().getInfo().isAlive()) {
            return GroupStatus.UNKNOWN;
        }
        Map<Integer, Long> committed = new HashMap<>();
        List<MemberId> wanted = members.wanted().get().stream().map(Member::id).toList();
        for (CommitInfoProto info : now.division().getCommitInfos()) {
            MemberId id = MemberId.parse(info.getServer().getId().toStringUtf8());
            if (info.getCommitIndex() >= 0 && wanted.contains(id)) {
                committed.put(id.nodeId(), info.getCommitIndex());
            }
        }
        DivisionInfo info = now.division().getInfo();
        RaftPeerId leader = info.getLeaderId();
        return new GroupStatus(
                leader == null ? -1 : GroupMembers.id(leader).nodeId(),
                info.getCurrentTerm(),
                Math.max(0, now.division().getRaftLog().getStartIndex()),
                committed);
    }

    @Override
    public LocalLogStatus localStatus() {
        Running now = running;
        return now == null
                ? LocalLogStatus.UNKNOWN
                : new LocalLogStatus(sizeInBytes, now.machine().forcingNanos(), votes.isActive());
    }

    @Override
    public boolean hasLease() {
        Running now = running;
        return now != null && lease.isValid(now.division());
    }

    @Override
    public void close() throws IOException {
        Running now = running;
        running = null;
        tasks.forEach(Registration::close);
        if (now != null) {
            now.machine().detach();
            now.connections().dropAll();
            try {
                close(now.server(), now.sockets());
            } finally {
                SegmentWriters.awaitEnd(now.division().getRaftLog());
            }
        }
    }

    private static void close(@Nullable RaftServer server, ServerSockets sockets)
            throws IOException {
        try (sockets;
                server) {
            sockets.abort();
        }
    }
}
