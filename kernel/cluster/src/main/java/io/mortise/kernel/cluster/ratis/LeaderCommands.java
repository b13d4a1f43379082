// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.runtime.PlainFailure;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The requests with which a leader changes the voters and listeners, or hands over. Thread-safe.
 */
final class LeaderCommands {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCommands.class);
    private static final int MAX_OFFERS = 2;
    private static final long ELECTION_TIMEOUTS = 5;
    private static final long POLL_MILLIS = 10;

    private final RaftServer.Division division;
    private final GroupMembers members;
    private final int electionTimeoutMillis;

    LeaderCommands(RaftServer.Division division, GroupMembers members, int electionTimeoutMillis) {
        this.division = division;
        this.members = members;
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    /**
     * A leader that is elected during a change drops the old voters, which is safe only if they
     * differ by one.
     */
    CompletionStage<Void> changeVoters(Set<MemberId> expected, Set<MemberId> next) {
        if (Math.abs(next.size() - expected.size()) != 1
                || !(next.containsAll(expected) || expected.containsAll(next))
                || !next.contains(members.self().id())) {
            throw new IllegalArgumentException(
                    "cannot change the voters " + expected + " to " + next + " in one step");
        }
        return configure(members.peers(expected), members.peers(next), listeners());
    }

    /**
     * Makes the standbys the listeners, if this member leads. Call it regularly: a leader that has
     * started from a checkpoint knows no listeners. Blocks.
     */
    void updateListeners() {
        List<RaftPeer> wanted = members.listeners();
        if (division.getInfo().isLeaderReady()
                && !Set.copyOf(wanted).equals(Set.copyOf(listeners()))) {
            List<RaftPeer> voters = List.copyOf(division.getRaftConf().getCurrentPeers());
            configure(voters, voters, wanted)
                    .exceptionally(
                            failure -> {
                                LOG.debug("Cannot change the listeners; retrying", failure);
                                return null;
                            })
                    .toCompletableFuture()
                    .join();
        }
    }

    private List<RaftPeer> listeners() {
        return List.copyOf(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER));
    }

    private CompletionStage<Void> configure(
            List<RaftPeer> expectedVoters, List<RaftPeer> voters, List<RaftPeer> listeners) {
        var arguments =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(expectedVoters)
                        .setListenersInCurrentConf(listeners())
                        .setServersInNewConf(voters)
                        .setListenersInNewConf(listeners)
                        .build();
        try {
            return division.getRaftServer()
                    .setConfigurationAsync(
                            new SetConfigurationRequest(
                                    ClientId.randomId(),
                                    members.selfId(),
                                    members.groupId(),
                                    0,
                                    arguments))
                    .thenAccept(
                            reply -> {
                                if (!reply.isSuccess()) {
                                    throw new CompletionException(reply.getException());
                                }
                            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns false if Ratis has dropped the sender of a member while that was being added. */
    boolean sendsToAll(Set<MemberId> voters) {
        return followers().stream()
                        .map(it -> MemberId.parse(it.getId().getId().toStringUtf8()))
                        .filter(voters::contains)
                        .count()
                >= voters.size() - 1;
    }

    private List<ServerRpcProto> followers() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    }

    /**
     * Offers the leadership to one follower after the other, and blocks until another node leads or
     * that has failed.
     */
    void transferLeadership(Set<Integer> preferred, Map<Integer, Long> commitIndexes) {
        List<MemberId> staying = members.otherVoters();
        // Among equally current followers, the one that answered last is the most likely to run.
        List<MemberId> successors =
                followers().stream()
                        .filter(it -> it.getLastRpcElapsedTimeMs() < electionTimeoutMillis)
                        .sorted(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                        .map(it -> MemberId.parse(it.getId().getId().toStringUtf8()))
                        .filter(staying::contains)
                        .sorted(
                                Comparator.comparingLong(
                                        it -> -commitIndexes.getOrDefault(it.nodeId(), -1L)))
                        .sorted(Comparator.comparing(it -> !preferred.contains(it.nodeId())))
                        .limit(MAX_OFFERS)
                        .toList();
        if (successors.isEmpty()) {
            return;
        }
        String failure = null;
        for (MemberId successor : successors) {
            if (division.getInfo().isLeader()) {
                failure = offer(successor);
            }
        }
        MemberId leader = awaitOtherLeader();
        if (leader != null) {
            LOG.info("Handed the leadership over to node {}", leader.nodeId());
        } else {
            LOG.warn(
                    "Cannot hand the leadership over, so the other nodes hold an election: {}",
                    failure);
        }
    }

    /** Returns null if the successor leads, and otherwise the reason. */
    private @Nullable String offer(MemberId successor) {
        var request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        members.selfId(),
                        members.groupId(),
                        0,
                        GroupMembers.raftId(successor),
                        2L * electionTimeoutMillis);
        try {
            RaftClientReply reply = division.getRaftServer().transferLeadership(request);
            return reply.isSuccess() ? null : String.valueOf(reply.getException());
        } catch (IOException e) {
            return PlainFailure.text(e);
        }
    }

    /**
     * An election that outlasts the offer, or that another node wins, may need this node's vote.
     */
    private @Nullable MemberId awaitOtherLeader() {
        for (long waited = 0;
                waited < ELECTION_TIMEOUTS * electionTimeoutMillis
                        && !division.getInfo().isLeader();
                waited += POLL_MILLIS) {
            RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader != null && !leader.equals(members.selfId())) {
                return MemberId.parse(leader.toString());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        return null;
    }
}
