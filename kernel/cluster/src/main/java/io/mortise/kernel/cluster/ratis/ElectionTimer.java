// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Starts an election as soon as the lease that this follower has granted expires. Ratis checks the
 * leader's silence only after a sleep of a whole timeout, and a candidate with a shorter log wakes
 * no other one. Its timer remains as the fallback.
 *
 * <p>The follower asks the other voters for pre-votes, so one that is cut off raises no term. If a
 * majority has lost the leader too, the member with the best log stands, and among equals the one
 * with the lowest id. All votes still respect leases. Thread-safe.
 */
final class ElectionTimer {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimer.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A member waits for this fraction of a timeout for one that should stand before it. */
    private static final int DEFERENCE_DIVISOR = 4;

    private final RaftServer.Division division;
    private final RequestGate gate;
    private final LeaderLease lease;
    private final PauseGrace grace;
    private final VoteRestriction votes;
    private final long timeoutNanos;
    private final Clock clock;
    private final Scheduler scheduler;

    /** The voters with a request in progress. A hanging one gets no second request. */
    private final Set<RaftPeerId> asking = ConcurrentHashMap.newKeySet();

    /** The voters that have answered once, so that the channels to them are open. */
    private final Set<RaftPeerId> connected = ConcurrentHashMap.newKeySet();

    /** The replies during the current silence, or null while the leader is heard. */
    private volatile @Nullable Silence silence;

    private volatile boolean closed;

    /** Guarded by itself. */
    private static final class Silence {
        final Map<RaftPeerId, RequestVoteReplyProto> replies = new ConcurrentHashMap<>();
        @Nullable Long majorityNanos;
    }

    ElectionTimer(
            RaftServer.Division division,
            GuardedTransport.Guards guards,
            PauseGrace grace,
            int electionTimeoutMillis,
            Clock clock,
            Scheduler scheduler) {
        this.division = division;
        this.gate = guards.gate();
        this.lease = guards.lease();
        this.votes = guards.votes();
        this.grace = grace;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
        this.clock = clock;
        this.scheduler = scheduler;
    }

    void start() {
        scheduler.execute(this::tick);
    }

    void close() {
        closed = true;
    }

    private void tick() {
        if (closed) {
            return;
        }
        long delayNanos = timeoutNanos;
        try {
            LeaderLease.Grant grant = lease.lastGrant();
            if (grant == null || grant.overdueNanos() >= timeoutNanos) {
                silence = null;
            } else if (grant.overdueNanos() < 0) {
                silence = null;
                delayNanos = -grant.overdueNanos();
                connect();
            } else {
                delayNanos = POLL_NANOS;
                canvass(grant.leader());
            }
        } finally {
            scheduler.schedule(this::tick, delayNanos);
        }
    }

    /** Opens the channels to the other voters, which would otherwise delay the first vote. */
    private void connect() {
        for (RaftPeerId voter : otherVoters()) {
            if (!connected.contains(voter) && division.getInfo().isFollower()) {
                ask(voter, RequestVoteRequestProto.newBuilder(), null);
            }
        }
    }

    private List<RaftPeerId> otherVoters() {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(it -> !it.equals(division.getId()))
                .toList();
    }

    /** Returns this member's last entry if it may stand against the leader of that entry's term. */
    private @Nullable TermIndex lastEntryIfEligible() {
        RaftConfiguration voters = division.getRaftConf();
        if (closed
                || !division.getInfo().isFollower()
                || votes.isActive()
                || grace.isActive()
                || !voters.getPreviousPeers().isEmpty()
                || voters.getPeer(division.getId()) == null) {
            return null;
        }
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last != null && last.getTerm() == division.getInfo().getCurrentTerm() ? last : null;
    }

    private void canvass(RaftPeerId leader) {
        TermIndex last = lastEntryIfEligible();
        if (last == null) {
            return;
        }
        Silence known = silence;
        Silence current = known == null ? new Silence() : known;
        silence = current;
        for (RaftPeerId voter : otherVoters()) {
            if (!voter.equals(leader)) {
                var request =
                        RequestVoteRequestProto.newBuilder()
                                .setCandidateTerm(last.getTerm())
                                .setCandidateLastEntry(last.toProto());
                ask(voter, request, current);
            }
        }
    }

    private void ask(
            RaftPeerId voter, RequestVoteRequestProto.Builder request, @Nullable Silence during) {
        if (!asking.add(voter)) {
            return;
        }
        request.setPreVote(true).setServerRequest(header(division, division.getId(), voter));
        scheduler.execute(
                () -> {
                    RequestVoteReplyProto reply = send(voter, request.build());
                    asking.remove(voter);
                    if (during != null && reply != null) {
                        during.replies.put(voter, reply);
                        standIfSupported(during);
                    }
                });
    }

    private @Nullable RequestVoteReplyProto send(
            RaftPeerId voter, RequestVoteRequestProto request) {
        RaftServerRpc transport = GuardedTransport.grpc(division.getRaftServer());
        try {
            RequestVoteReplyProto reply = transport.requestVote(request);
            connected.add(voter);
            return reply;
        } catch (IOException | RuntimeException e) {
            LOG.debug("Member {} does not answer a pre-vote", voter, e);
            if (!closed && division.getInfo().isFollower()) {
                // The channel would refuse requests during gRPC's growing back-off.
                transport.handleException(voter, e, true);
            }
            return null;
        }
    }

    private void standIfSupported(Silence during) {
        synchronized (during) {
            TermIndex last = lastEntryIfEligible();
            LeaderLease.Grant grant = lease.lastGrant();
            long granted =
                    during.replies.values().stream()
                            .filter(it -> it.getServerReply().getSuccess())
                            .count();
            if (!during.equals(silence)
                    || last == null
                    || grant == null
                    || granted < (otherVoters().size() + 1) / 2) {
                return;
            }
            if (during.majorityNanos == null) {
                during.majorityNanos = clock.nanoTime();
            }
            if (!isOutranked(during, last)
                    || clock.nanoTime() - during.majorityNanos > timeoutNanos / DEFERENCE_DIVISOR) {
                stand(grant.leader(), last);
            }
        }
    }

    private boolean isOutranked(Silence during, TermIndex last) {
        int self = GroupMembers.id(division.getId()).nodeId();
        for (Map.Entry<RaftPeerId, RequestVoteReplyProto> reply : during.replies.entrySet()) {
            int order = TermIndex.valueOf(reply.getValue().getLastEntry()).compareTo(last);
            if (order > 0 || (order == 0 && GroupMembers.id(reply.getKey()).nodeId() < self)) {
                return true;
            }
        }
        return false;
    }

    /** Ratis accepts the request only in the name of the current term's leader. */
    private void stand(RaftPeerId leader, TermIndex last) {
        var request =
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header(division, leader, division.getId()))
                        .setLeaderLastEntry(last.toProto())
                        .build();
        try {
            if (gate.standUnlessLeased(division.getRaftServer(), request)) {
                LOG.info(
                        "A majority has lost node {}, so this node stands for election",
                        GroupMembers.id(leader).nodeId());
            }
        } catch (IOException e) {
            LOG.debug("Cannot start an election", e);
        }
    }

    /** Returns the header of a request between two members of a division's group. */
    static RaftRpcRequestProto header(
            RaftServer.Division division, RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(division.getMemberId().getGroupId()))
                .build();
    }
}
