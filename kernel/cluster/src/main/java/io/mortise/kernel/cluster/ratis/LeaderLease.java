// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.Clock;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The time for which a leader knows that no other one has been elected. A follower denies pre-votes
 * and votes for one election timeout after each request, so the lease runs from the sending of the
 * last request that a majority has answered. Ratis' own lease also counts replies that reject the
 * leader. Thread-safe.
 */
final class LeaderLease {
    /** The number of requests whose sending time is kept for each follower. */
    private static final int REMEMBERED_CALLS = 64;

    private final Clock clock;

    private final long timeoutNanos;
    private final long durationNanos;
    private final long createdNanos;

    /** When the last request that each follower has answered was sent. Guarded by this. */
    private final Map<RaftPeerId, Long> answeredNanos = new HashMap<>();

    private volatile long expiryNanos;

    // The last lease that this member has granted as a follower. Guarded by this.
    private @Nullable RaftPeerId grantee;
    private long grantedNanos;

    LeaderLease(Clock clock, int electionTimeoutMillis) {
        this.clock = clock;

        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
        // The margin covers clocks that run at different rates.
        this.durationNanos = timeoutNanos / 20 * 19;
        this.createdNanos = clock.nanoTime();
        this.expiryNanos = createdNanos;
    }

    boolean isValid(RaftServer.Division division) {
        return expiryNanos - clock.nanoTime() > 0
                || division.getRaftConf().getAllPeers().size() == 1;
    }

    /** Returns true while a lease that this member granted before its restart may still run. */
    boolean mayBeGrantedEarlier() {
        return clock.nanoTime() - createdNanos < durationNanos;
    }

    /** Records that this member answers a request of the leader. */
    synchronized void grant(RaftPeerId leader) {
        grantee = leader;
        grantedNanos = clock.nanoTime();
    }

    /**
     * Returns true while this member holds a lease, or may have granted one to another than the
     * candidate.
     */
    synchronized boolean excludes(RaftPeerId candidate) {
        long nowNanos = clock.nanoTime();
        return expiryNanos - nowNanos > 0
                || mayBeGrantedEarlier()
                || (grantee != null
                        && !grantee.equals(candidate)
                        && nowNanos - grantedNanos < timeoutNanos);
    }

    /**
     * The state of the last lease that this member has granted.
     *
     * @param overdueNanos the time since its expiry, which is negative while it runs
     */
    record Grant(RaftPeerId leader, long overdueNanos) {}

    /** Returns null if this member has granted no lease. */
    synchronized @Nullable Grant lastGrant() {
        return grantee == null
                ? null
                : new Grant(grantee, clock.nanoTime() - grantedNanos - timeoutNanos);
    }

    /** Returns a view of the leader through which one follower's replies extend the lease. */
    LeaderState observe(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        return new Observer(division, leader, follower.getId());
    }

    private synchronized void answered(
            RaftServer.Division division, RaftPeerId follower, long sentNanos) {
        answeredNanos.merge(follower, sentNanos, (a, b) -> a - b > 0 ? a : b);
        RaftConfiguration voters = division.getRaftConf();
        for (long since : answeredNanos.values()) {
            if (since + durationNanos - expiryNanos > 0
                    && isMajoritySince(since, voters.getCurrentPeers())
                    && isMajoritySince(since, voters.getPreviousPeers())) {
                expiryNanos = since + durationNanos;
            }
        }
    }

    /** The leader is one of the voters. A follower that is not does not count. */
    private boolean isMajoritySince(long sinceNanos, Collection<RaftPeer> voters) {
        int followers = 0;
        for (RaftPeer voter : voters) {
            Long answered = answeredNanos.get(voter.getId());
            followers += answered != null && answered - sinceNanos >= 0 ? 1 : 0;
        }
        return followers >= voters.size() / 2;
    }

    private record Call(long id, long sentNanos) {}

    private final class Observer implements LeaderState {
        private final RaftServer.Division division;
        private final LeaderState leader;
        private final RaftPeerId followerId;
        private final AtomicReferenceArray<@Nullable Call> calls =
                new AtomicReferenceArray<>(REMEMBERED_CALLS);

        Observer(RaftServer.Division division, LeaderState leader, RaftPeerId followerId) {
            this.division = division;
            this.leader = leader;
            this.followerId = followerId;
        }

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequestProto(
                FollowerInfo follower,
                List<LogEntryProto> entries,
                TermIndex previous,
                long callId) {
            calls.set(Math.floorMod(callId, REMEMBERED_CALLS), new Call(callId, clock.nanoTime()));
            return leader.newAppendEntriesRequestProto(follower, entries, previous, callId);
        }

        @Override
        public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
            long callId = reply.getServerReply().getCallId();
            Call call = calls.get(Math.floorMod(callId, REMEMBERED_CALLS));
            if (call != null
                    && call.id() == callId
                    && reply.getResult() != AppendResult.NOT_LEADER) {
                answered(division, followerId, call.sentNanos());
            }
            leader.onAppendEntriesReply(appender, reply);
        }

        @Override
        public void restart(LogAppender appender) {
            leader.restart(appender);
        }

        @Override
        public void checkHealth(FollowerInfo follower) {
            leader.checkHealth(follower);
        }

        @Override
        public boolean onFollowerTerm(FollowerInfo follower, long term) {
            return leader.onFollowerTerm(follower, term);
        }

        @Override
        public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
            leader.onFollowerCommitIndex(follower, commitIndex);
        }

        @Override
        public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
            leader.onFollowerSuccessAppendEntries(follower);
        }

        @Override
        public boolean isFollowerBootstrapping(FollowerInfo follower) {
            return leader.isFollowerBootstrapping(follower);
        }
    }
}
