// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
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
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** The group log of a cluster, on one Ratis server with one group. */
public final class RatisGroupLog implements GroupLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisGroupLog.class);

    private static final String DIRECTORY = "raft";

    private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Ratis keeps about 100 bytes on the heap for each entry of its log. */
    private static final long MAX_ENTRIES = 200_000;

    /** A follower that receives none of the committed entries for so many timeouts is behind. */
    private static final int STALLED_TIMEOUTS = 30;

    private final DiskFileLayer files;
    private final TermFile termFile;
    private final List<Member> members;
    private final RaftGroupId groupId;

    /** The folder of the log's segments. */
    private final String folder;

    private final Segments segments;
    private final long maxBytes;

    private final Member self;
    private final RaftPeerId selfId;
    private final @Nullable ClusterKey key;
    private final int electionTimeoutMillis;
    private final Scheduler scheduler;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private volatile @Nullable Running running;
    private volatile List<Registration> tasks = List.of();
    private volatile long purgedIndex = -1;
    private volatile boolean skipped;

    // Used only by the task that purges.
    private Position measuredCheckpoint = Position.NONE;
    private long firstIndexWithinLimit;

    // Used only by the task that watches.
    private long watchedNextIndex;
    private long stalledNanos;

    private record Running(
            RaftServer server,
            RaftServer.Division division,
            ListenerStateMachine machine,
            PeerConnections connections) {}

    /**
     * Creates the log without starting it.
     *
     * @param files the folder of the cluster's files
     * @param key the key for mutual TLS, or null for plain connections
     * @param maxBytes the size up to which the log keeps entries for other members
     */
    public RatisGroupLog(
            DiskFileLayer files,
            List<Member> members,
            int nodeId,
            @Nullable ClusterKey key,
            int electionTimeoutMillis,
            long maxBytes,
            Scheduler scheduler) {
        this.files = files;
        this.termFile = new TermFile(files);
        this.members = List.copyOf(members);
        this.groupId = groupId(members);
        this.folder = DIRECTORY + "/" + groupId.getUuid() + "/current";
        this.segments = new Segments(files, folder);
        this.maxBytes = maxBytes;
        this.self = members.stream().filter(it -> it.nodeId() == nodeId).findFirst().orElseThrow();
        this.selfId = RaftPeerId.valueOf(self.raftId());
        this.key = key;
        this.electionTimeoutMillis = electionTimeoutMillis;
        this.scheduler = scheduler;
    }

    /** Derives the id from the founding members, so that Ratis rejects nodes of other clusters. */
    private static RaftGroupId groupId(List<Member> members) {
        String ids = members.stream().map(Member::raftId).sorted().collect(Collectors.joining(","));
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void skipTo(Position copied) throws IOException {
        segments.deleteUnlessContinuing(copied);
        skipped = true;
    }

    @Override
    public void start(Position applied, Listener listener) throws IOException {
        ExitUtils.disableSystemExit(); // Ratis would end the process if its port is in use
        boolean formatted = files.exists(folder + "/raft-meta");
        if (formatted) {
            termFile.recoverVote(folder, self.raftId());
            SegmentInspection.truncateTornEntry(files, folder);
        } else if (termFile.exists()) {
            throw new IOException(
                    "its Raft log in "
                            + files.root().resolve(DIRECTORY)
                            + " is missing, and replacing a member is not supported yet");
        }
        var machine = new ListenerStateMachine(applied, listener);
        RaftServer server = null;
        try {
            server = newServer(machine, formatted);
            RaftServer.Division division = server.getDivision(groupId);
            running =
                    new Running(
                            server,
                            division,
                            machine,
                            new PeerConnections(division, silenceMillis()));
            requireEntriesAfter(applied);
            server.start();
            machine.started(division.getRaftLog());
            termFile.save(division.getInfo().getCurrentTerm());
            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
            if (last != null && last.getIndex() < applied.index()) {
                throw new IOException(
                        "its Raft log ends before its checkpoint, and replacing a member is not"
                                + " supported yet");
            }
        } catch (IOException | RuntimeException e) {
            running = null;
            machine.detach();
            if (server != null) {
                server.close();
            }
            throw e instanceof IOException known
                    ? known
                    : new IOException(
                            "Raft cannot start on "
                                    + address(self)
                                    + ": "
                                    + PlainFailure.text(rootCause(e)),
                            e);
        }
        tasks =
                List.of(
                        scheduler.repeat(this::watch, WATCH_NANOS),
                        scheduler.repeat(this::saveTerm, 2 * WATCH_NANOS),
                        scheduler.repeat(
                                this::dropSilentConnections,
                                TimeUnit.MILLISECONDS.toNanos(silenceMillis())));
    }

    private long silenceMillis() {
        return 4L * electionTimeoutMillis;
    }

    private void dropSilentConnections() {
        Running now = running;
        if (now != null) {
            now.connections().dropSilent();
        }
    }

    private RaftServer newServer(ListenerStateMachine machine, boolean formatted)
            throws IOException {
        var parameters = new Parameters();
        if (key != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters, new GrpcTlsConfig(key.keyManager(), key.trustManager(), true));
        }
        List<RaftPeer> peers =
                members.stream()
                        .map(
                                it ->
                                        RaftPeer.newBuilder()
                                                .setId(it.raftId())
                                                .setAddress(address(it))
                                                .build())
                        .toList();
        return RaftServer.newBuilder()
                .setServerId(selfId)
                .setGroup(RaftGroup.valueOf(groupId, peers))
                .setProperties(
                        RatisProperties.of(
                                self, files.root().resolve(DIRECTORY), electionTimeoutMillis))
                .setParameters(parameters)
                .setStateMachine(machine)
                .setOption(formatted ? StartupOption.RECOVER : StartupOption.FORMAT)
                .build();
    }

    private static String address(Member member) {
        return ClusterConfig.address(member.host(), member.port());
    }

    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : rootCause(cause);
    }

    /** Checks, by the names of the segments, that the log continues where the checkpoint ends. */
    private void requireEntriesAfter(Position applied) throws IOException {
        long first = segments.firstIndex(applied.index() < 0 || skipped ? 0 : Long.MAX_VALUE);
        if (first > applied.index() + 1) {
            throw new IOException(
                    "its Raft log lacks entry "
                            + (applied.index() + 1)
                            + ", which follows its checkpoint, and replacing a member is not"
                            + " supported yet");
        }
    }

    /** Reports what Ratis does not notify: a closed server, and a leadership that ended at once. */
    private void watch() {
        Running now = running;
        if (now == null) {
            return;
        }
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

    private void saveTerm() {
        Running now = running;
        if (now == null) {
            return;
        }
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
        long needed = committed.size() < members.size() ? 0 : Collections.min(committed.values());
        long index = Math.min(checkpoint.index(), Math.max(needed, firstIndexWithinLimit)) - 1;
        if (index > purgedIndex && index >= log.getStartIndex()) {
            purgedIndex = index;
            var _ = log.purge(index);
        }
    }

    @Override
    public void transferLeadership() {
        Running now = running;
        if (now == null || !now.division().getInfo().isLeader()) {
            return;
        }
        Map<Integer, Long> committed = status().commitIndexes();
        List<Integer> responsive =
                now
                        .division()
                        .getInfo()
                        .getRoleInfoProto()
                        .getLeaderInfo()
                        .getFollowerInfoList()
                        .stream()
                        .filter(it -> it.getLastRpcElapsedTimeMs() < electionTimeoutMillis)
                        .sorted(Comparator.comparingLong(it -> it.getLastRpcElapsedTimeMs()))
                        .map(it -> nodeId(RaftPeerId.valueOf(it.getId().getId())))
                        .toList();
        // Among equally current followers, the one that answered last is the most likely to run.
        Member successor =
                members.stream()
                        .filter(it -> responsive.contains(it.nodeId()))
                        .max(
                                Comparator.<Member>comparingLong(
                                                it -> committed.getOrDefault(it.nodeId(), -1L))
                                        .thenComparingInt(it -> -responsive.indexOf(it.nodeId())))
                        .orElse(null);
        if (successor == null) {
            return;
        }
        var request =
                new TransferLeadershipRequest(
                        client,
                        selfId,
                        groupId,
                        calls.incrementAndGet(),
                        RaftPeerId.valueOf(successor.raftId()),
                        2L * electionTimeoutMillis);
        String failure;
        try {
            RaftClientReply reply = now.server().transferLeadership(request);
            failure = reply.isSuccess() ? null : String.valueOf(reply.getException());
        } catch (IOException e) {
            failure = PlainFailure.text(e);
        }
        if (failure == null) {
            LOG.info("Handed the leadership over to node {}", successor.nodeId());
        } else {
            LOG.warn(
                    "Cannot hand the leadership over to node {}, so the other nodes hold an"
                            + " election: {}",
                    successor.nodeId(),
                    failure);
        }
    }

    @Override
    public GroupStatus status() {
        Running now = running;
        if (now == null || !now.division().getInfo().getLifeCycleState().isRunning()) {
            return GroupStatus.UNKNOWN;
        }
        Map<Integer, Long> committed = new HashMap<>();
        for (CommitInfoProto info : now.division().getCommitInfos()) {
            if (info.getCommitIndex() >= 0) {
                committed.put(
                        nodeId(RaftPeerId.valueOf(info.getServer().getId())),
                        info.getCommitIndex());
            }
        }
        DivisionInfo info = now.division().getInfo();
        return new GroupStatus(
                nodeId(info.getLeaderId()),
                info.getCurrentTerm(),
                Math.max(0, now.division().getRaftLog().getStartIndex()),
                committed);
    }

    private int nodeId(@Nullable RaftPeerId id) {
        String raftId = String.valueOf(id);
        return members.stream()
                .filter(it -> it.raftId().equals(raftId))
                .mapToInt(Member::nodeId)
                .findFirst()
                .orElse(-1);
    }

    @Override
    public void close() throws IOException {
        Running now = running;
        running = null;
        tasks.forEach(Registration::close);
        if (now != null) {
            now.machine().detach();
            now.connections().dropAll();
            now.server().close();
        }
    }
}
