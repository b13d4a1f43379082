// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.metadata.ratis.SafelyClosingStateMachine;
import io.mortise.spi.runtime.Clock;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Passes Ratis' entries and events to a {@link GroupLog.Listener}. The checkpoint appears to Ratis
 * as a snapshot without files, so that it applies only the entries after it.
 */
final class ListenerStateMachine extends SafelyClosingStateMachine {
    private static final long RETRY_NANOS = 500_000;
    private static final CompletableFuture<Message> APPLIED =
            CompletableFuture.completedFuture(Message.EMPTY);

    private record CheckpointInfo(TermIndex last) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return last;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }

    /** A force of the entries up to an index. */
    private record Force(long index, long startNanos) {}

    private final GroupLog.Listener listener;
    private final LogDirectorySync sync;
    private final SegmentWriters writers;
    private final ApplyBacklog backlog;
    private final Clock clock;
    private final @Nullable CheckpointInfo checkpoint;

    /** Ratis also announces configurations that are not committed, so each waits for its entry. */
    private final Map<Position, Set<MemberId>> announcedVoters = new ConcurrentHashMap<>();

    private volatile boolean detached;
    private volatile Force lastForce = new Force(-1, 0);
    private volatile long leaderTerm = -1;
    private volatile @Nullable RaftLog raftLog;

    /** True between the two events that report the leader's first entry, on the applying thread. */
    private boolean becomingLeader;

    ListenerStateMachine(
            Position applied,
            GroupLog.Listener listener,
            LogDirectorySync sync,
            SegmentWriters writers,
            ApplyBacklog backlog,
            Clock clock) {
        this.sync = sync;
        this.writers = writers;
        this.backlog = backlog;
        this.clock = clock;
        this.listener = listener;
        this.checkpoint =
                applied.index() < 0
                        ? null
                        : new CheckpointInfo(TermIndex.valueOf(applied.term(), applied.index()));
    }

    /** Returns the term that was reported to the listener as won, or -1. */
    long leaderTerm() {
        return leaderTerm;
    }

    /** Stops calling the listener. Ratis applies all committed entries before it closes. */
    void detach() {
        detached = true;
    }

    boolean hasStarted() {
        return raftLog != null;
    }

    /** Called when the server has started. */
    void started(RaftLog log) {
        SegmentWriters.makeCloseWait(log);
        raftLog = log;
    }

    void end(String why) {
        if (!detached) {
            listener.ended(why);
        }
    }

    void behind(String why) {
        if (!detached) {
            listener.behind(why);
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
            throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, groupId, storage);
                            if (checkpoint != null) {
                                setLastAppliedTermIndex(checkpoint.last());
                            }
                        });
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return checkpoint;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        var position = new Position(entry.getTerm(), entry.getIndex());
        ByteBuffer bytes = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        while (!detached && !listener.apply(position, bytes)) {
            LockSupport.parkNanos(this, RETRY_NANOS);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        backlog.applied(entry.getIndex());
        return APPLIED;
    }

    /** Called by Ratis' log writer before it forces the entries up to an index. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        lastForce = new Force(index, clock.nanoTime());
        RaftLog log = raftLog;
        if (log != null) {
            writers.attach(log);
        }
        try {
            sync.forceNewSegment();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        sync.truncating();
        return CompletableFuture.completedFuture(null);
    }

    /** Returns how long the current force of the log has taken, or 0 if none is in progress. */
    long forcingNanos() {
        Force force = lastForce;
        RaftLog log = raftLog;
        return log == null || log.getFlushIndex() >= force.index()
                ? 0
                : clock.nanoTime() - force.startNanos();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto voters) {
        announcedVoters.put(
                new Position(term, index),
                voters.getPeersList().stream()
                        .map(it -> MemberId.parse(it.getId().toStringUtf8()))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!detached) {
            listener.leaderChanged();
        }
    }

    @Override
    public void notifyLeaderReady() {
        becomingLeader = true;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        Set<MemberId> voters = announcedVoters.remove(new Position(term, index));
        if (voters != null && !detached) {
            listener.votersCommitted(voters);
        }
        backlog.applied(index);
        if (becomingLeader && !detached && leaderTerm < 0) {
            leaderTerm = term;
            listener.elected(term);
        }
        becomingLeader = false;
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        if (leaderTerm >= 0) {
            end("it lost the leadership of term " + leaderTerm);
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        end("its Raft log cannot be written: " + cause.getMessage());
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex first) {
        RaftLog log = raftLog;
        if (log != null && log.getLastCommittedIndex() >= first.getIndex()) {
            // A leader can lose track of a follower after an error. Ratis answers its next
            // notification with the snapshot index, from which the leader then continues.
            log.updateSnapshotIndex(log.getLastCommittedIndex());
            return CompletableFuture.completedFuture(null);
        }
        String why =
                "its Raft log ends before entry "
                        + first.getIndex()
                        + ", where the leader's begins";
        behind(why);
        return new CompletableFuture<>(); // The server is closed before the copy begins.
    }
}
