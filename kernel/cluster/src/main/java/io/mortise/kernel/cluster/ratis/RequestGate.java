// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Passes the requests of other members to Ratis, and releases each reply only when what it promises
 * is on disk. Thread-safe.
 *
 * <p>Ratis confirms an entry at once if an earlier request has put it into the log's cache,
 * although that request may still wait for its force. Each reply therefore waits for those before
 * it, across connections and terms.
 *
 * <p>Ratis also checks the term of a request and appends its entries in two steps. A vote between
 * them would elect a candidate that lacks entries which this member then confirms to the old
 * leader. One lock makes each request atomic.
 *
 * <p>Ratis grants a vote for a later term although it has just answered the leader, whose lease
 * that answer has extended. The gate denies such a vote if the candidate has {@linkplain
 * #markUnlessHandover marked} its request. A handover needs the vote at once, and earlier releases
 * mark no request.
 */
final class RequestGate {
    private final RaftGroupId groupId;
    private final LogDirectorySync sync;
    private final ApplyBacklog backlog;
    private final VoteRestriction votes;
    private final LeaderLease lease;
    private final PauseGrace grace;
    private final Consumer<Throwable> onFailure;
    private final ReentrantLock lock = new ReentrantLock();

    /** The term for which a leader has asked this member to stand, or -1. */
    private volatile long handoverTerm = -1;

    /** Completes when all entries so far are forced, and stays failed. Guarded by the lock. */
    private CompletableFuture<?> forced = CompletableFuture.completedFuture(null);

    /**
     * Creates the gate of one server.
     *
     * @param onFailure called if entries cannot be stored, after which none is confirmed
     */
    RequestGate(
            RaftGroupId groupId,
            LogDirectorySync sync,
            ApplyBacklog backlog,
            VoteRestriction votes,
            LeaderLease lease,
            PauseGrace grace,
            Consumer<Throwable> onFailure) {
        this.groupId = groupId;
        this.sync = sync;
        this.backlog = backlog;
        this.votes = votes;
        this.lease = lease;
        this.grace = grace;
        this.onFailure = onFailure;
    }

    /**
     * Ratis answers any request. A new disk would confirm entries as the voter that it replaces.
     */
    static void requireAddressee(RaftServer server, Object request) throws IOException {
        RaftRpcRequestProto header =
                switch (request) {
                    case AppendEntriesRequestProto it -> it.getServerRequest();
                    case RequestVoteRequestProto it -> it.getServerRequest();
                    case InstallSnapshotRequestProto it -> it.getServerRequest();
                    case StartLeaderElectionRequestProto it -> it.getServerRequest();
                    case null, default -> null;
                };
        if (header != null && !header.getReplyId().equals(server.getId().toByteString())) {
            throw new IOException(
                    "this is member "
                            + server.getId()
                            + ", not "
                            + header.getReplyId().toStringUtf8());
        }
    }

    CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, AppendEntriesRequestProto request) throws IOException {
        RaftServer.Division division = server.getDivision(groupId);
        grace.heardFromLeader();
        lock.lock();
        try {
            if (request.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
                lease.grant(RaftPeerId.valueOf(request.getServerRequest().getRequestorId()));
            }
            return request.getEntriesCount() == 0
                    ? server.appendEntriesAsync(request)
                            .thenApply(reply -> checked(division.getRaftLog(), reply))
                    : appendEntries(server, division.getRaftLog(), request);
        } finally {
            lock.unlock();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> appendEntries(
            RaftServer server, RaftLog log, AppendEntriesRequestProto request) throws IOException {
        backlog.requireRoom(log.getLastCommittedIndex());
        long nextIndex = log.getNextIndex();
        CompletableFuture<AppendEntriesReplyProto> appended = server.appendEntriesAsync(request);
        boolean truncated = sync.takeTruncation();
        if (log.getNextIndex() > nextIndex) {
            backlog.appended(log.getNextIndex() - 1, request.getSerializedSize());
        }
        CompletableFuture<AppendEntriesReplyProto> durable =
                appended.thenCombine(forced, (reply, _) -> forceMetadata(reply, truncated))
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure != null) {
                                        onFailure.accept(failure);
                                    }
                                });
        forced = durable;
        return durable.thenApply(reply -> checked(log, reply))
                .thenCompose(
                        reply ->
                                backlog.whenSmall(log.getLastCommittedIndex())
                                        .thenApply(_ -> reply));
    }

    private AppendEntriesReplyProto forceMetadata(
            AppendEntriesReplyProto reply, boolean truncated) {
        try {
            if (truncated) {
                sync.forceTruncation();
            }
            sync.forceTerm(reply.getTerm());
            return reply;
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private static AppendEntriesReplyProto checked(RaftLog log, AppendEntriesReplyProto reply) {
        if (reply.getResult() == AppendResult.SUCCESS
                && reply.getMatchIndex() > log.getFlushIndex()) {
            // A former leader has entries that did not pass this gate. The new one retries.
            throw new CompletionException(
                    new IOException("entry " + reply.getMatchIndex() + " is not forced yet"));
        }
        // Ratis reports the leader's commit index also if its own is lower. The others would count
        // this member as in sync, and purge entries that it may need.
        long committed = log.getLastCommittedIndex();
        return reply.getFollowerCommit() <= committed
                ? reply
                : reply.toBuilder().setFollowerCommit(committed).build();
    }

    /** Starts the election of a handover. */
    StartLeaderElectionReplyProto takeOver(
            RaftServer server, StartLeaderElectionRequestProto request) throws IOException {
        handoverTerm = server.getDivision(groupId).getInfo().getCurrentTerm() + 1;
        StartLeaderElectionReplyProto reply = server.startLeaderElection(request);
        if (!reply.getServerReply().getSuccess()) {
            handoverTerm = -1;
        }
        return reply;
    }

    /**
     * Starts an election without a pre-vote, unless this member has heard from a leader again: its
     * vote for itself must not break the lease that it has granted.
     */
    boolean standUnlessLeased(RaftServer server, StartLeaderElectionRequestProto request)
            throws IOException {
        lock.lock();
        try {
            return !lease.excludes(server.getId())
                    && server.startLeaderElection(request).getServerReply().getSuccess();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Marks this member's request for a vote by a timeout, which Ratis neither sets nor reads
     * there.
     */
    RequestVoteRequestProto markUnlessHandover(RequestVoteRequestProto request) {
        return request.getPreVote() || request.getCandidateTerm() == handoverTerm
                ? request
                : request.toBuilder()
                        .setServerRequest(request.getServerRequest().toBuilder().setTimeoutMs(1))
                        .build();
    }

    private boolean violatesLease(RequestVoteRequestProto request) {
        RaftRpcRequestProto header = request.getServerRequest();
        return header.getTimeoutMs() != 0
                && lease.excludes(RaftPeerId.valueOf(header.getRequestorId()));
    }

    RequestVoteReplyProto vote(RaftServer server, RequestVoteRequestProto request)
            throws IOException {
        RaftServer.Division division = server.getDivision(groupId);
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
            return voteAsNewMember(division, request);
        }
        if (!votes.allows(TermIndex.valueOf(request.getCandidateLastEntry()))
                || (request.getPreVote() && (lease.mayBeGrantedEarlier() || grace.isActive()))) {
            return deny(server, request);
        }
        RequestVoteReplyProto reply;
        lock.lock();
        try {
            reply = violatesLease(request) ? deny(server, request) : server.requestVote(request);
        } finally {
            lock.unlock();
        }
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            sync.forceVote();
        }
        return reply;
    }

    /**
     * Ratis answers no candidate until a leader has told a new member of its addition. A founder
     * that stops just after adding its second voter could then never be elected again. It is the
     * only possible candidate, so the vote for it need not be stored.
     */
    private RequestVoteReplyProto voteAsNewMember(
            RaftServer.Division division, RequestVoteRequestProto request) {
        RaftRpcRequestProto header = request.getServerRequest();
        List<RaftPeerId> others =
                division.getRaftConf().getCurrentPeers().stream()
                        .map(RaftPeer::getId)
                        .filter(it -> !it.equals(division.getId()))
                        .toList();
        TermIndex last =
                Objects.requireNonNullElseGet(
                        division.getRaftLog().getLastEntryTermIndex(),
                        division.getStateMachine()::getLastAppliedTermIndex);
        TermIndex candidateLast = TermIndex.valueOf(request.getCandidateLastEntry());
        boolean granted =
                others.equals(List.of(RaftPeerId.valueOf(header.getRequestorId())))
                        && votes.allows(candidateLast);
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(
                        RaftRpcReplyProto.newBuilder()
                                .setRequestorId(header.getRequestorId())
                                .setReplyId(header.getReplyId())
                                .setRaftGroupId(header.getRaftGroupId())
                                .setCallId(header.getCallId())
                                .setSuccess(granted))
                .setTerm(division.getInfo().getCurrentTerm())
                .setLastEntry(last.toProto())
                .build();
    }

    /** Returns a denial with this member's term and last entry. A pre-vote changes no state. */
    private static RequestVoteReplyProto deny(RaftServer server, RequestVoteRequestProto request)
            throws IOException {
        RequestVoteReplyProto reply =
                server.requestVote(
                        request.toBuilder().setPreVote(true).clearCandidateLastEntry().build());
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .build();
    }
}
