// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/**
 * Sends the leader's entries to one follower, and corrects where Ratis resumes after a fault.
 *
 * <p>A {@linkplain ReplyOrder spare} follower gets small entries at intervals, so that one request
 * and one force cover many. If the others slow down, it gets the entries at once, confirms them
 * first, and is no longer spare.
 */
final class EntrySender extends GrpcLogAppender {
    private static final Logger LOGGER = LoggerFactory.getLogger(EntrySender.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_PAUSES = 300;

    /** The interval between requests to a spare follower. */
    private static final long COLLECT_MILLIS = 50;

    /** The time after which an entry that is not committed is sent to spare followers too. */
    private static final long COMMIT_MILLIS = 10;

    /** An entry after this much silence goes to all followers, so that the fastest commits it. */
    private static final long LONE_MILLIS = 20;

    /** After a request of this size, the next one is sent at once. */
    private static final int LARGE_REQUEST_BYTES = 1 << 20;

    /**
     * The minimum wait after a round without a request. Once a follower has closed its stream,
     * Ratis would otherwise spin until the next heartbeat.
     */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Wakeup wakeup = new Wakeup();
    private final GrpcServicesImpl grpc;
    private final @Nullable ReplyOrder replies;
    private final LongConsumer onUnreadable;

    // Used only by the sending thread.
    private @Nullable RaftLogIOException readFailure;
    private int pauses;
    private int lastRequestBytes;

    /**
     * Creates the sender.
     *
     * @param replies shared by the senders of all voters; null for a listener, which is always
     *     spare
     * @param onUnreadable receives an index below which the leader cannot read some entry
     */
    EntrySender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            GrpcServicesImpl grpc,
            @Nullable ReplyOrder replies,
            LongConsumer onUnreadable) {
        this.grpc = grpc; // The superclass' constructor reads it.
        super(division, leader, follower);
        this.replies = replies;
        this.onUnreadable = onUnreadable;
    }

    @Override
    public GrpcServicesImpl getServerRpc() {
        return grpc;
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return wakeup;
    }

    /**
     * Sends only heartbeats while a damaged segment waits to be purged. Ratis would restart the
     * sender without a pause, and each abandoned stream keeps a request on the follower's heap.
     */
    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (readFailure == null) {
            try {
                AppendEntriesRequestProto request =
                        super.newAppendEntriesRequest(callId, heartbeat);
                lastRequestBytes = request == null ? 0 : request.getSerializedSize();
                return request;
            } catch (RaftLogIOException e) {
                if (!isRunning() || needsPurgedEntry()) {
                    throw e;
                }
                LOGGER.error(
                        "The Raft log is unreadable, so it is purged, and member {} copies what it"
                                + " lacks. Check the disk",
                        getFollowerId(),
                        e);
                readFailure = e;
                onUnreadable.accept(getRaftLog().getNextIndex());
            }
        }
        if (needsPurgedEntry() || ++pauses > MAX_PAUSES) {
            throw readFailure; // Only a restart empties the sender's buffer.
        }
        LockSupport.parkNanos(this, PAUSE_NANOS);
        return super.newAppendEntriesRequest(callId, true);
    }

    private boolean needsPurgedEntry() {
        return getFollower().getNextIndex() < getRaftLog().getStartIndex();
    }

    /**
     * After a broken stream, Ratis resumes at the last confirmed entry, or at index 0 if the
     * follower has confirmed none in this term. Below the start of the log, that would order a copy
     * which the follower does not need.
     */
    @Override
    protected LongUnaryOperator getNextIndexForError(long proposed) {
        LongUnaryOperator ratis = super.getNextIndexForError(proposed);
        return old ->
                Math.max(ratis.applyAsLong(old), Math.min(old, getRaftLog().getStartIndex() + 1));
    }

    /**
     * Ratis does not resend confirmed entries until it has a new one, but a follower that has
     * truncated a damaged log needs them.
     */
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        boolean idle = getFollower().getMatchIndex() + 1 == getRaftLog().getNextIndex();
        boolean lostCommitted = replyNextIndex <= getFollower().getCommitIndex();
        return requestFirstIndex == RaftLog.INVALID_LOG_INDEX && (idle || lostCommitted)
                ? replyNextIndex
                : super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
    }

    private long sinceSendMillis() {
        return getFollower().getLastRpcSendTime().elapsedTimeMs();
    }

    private boolean isSpare() {
        int voters = getServer().getRaftConf().getCurrentPeers().size();
        return replies == null
                || replies.isSpare(getFollowerId(), getFollower().getMatchIndex(), voters);
    }

    /**
     * Wakes the sending thread only if it should send something. Ratis' own signal wakes it for
     * every reply of any follower, and is lost if the thread does not wait yet.
     */
    private final class Wakeup extends AwaitForSignal {
        private final Semaphore signals = new Semaphore(0);
        private volatile boolean collecting;

        Wakeup() {
            super(getFollowerId());
        }

        @Override
        public void signal() {
            boolean spare = isSpare(); // Every reply is followed by a signal.
            if (signals.availablePermits() == 0
                    && (!isRunning() || (collecting ? !spare : getWaitTimeMs() <= 0))) {
                signals.release();
            }
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            long nanos = Math.max(unit.toNanos(time), lastRequestBytes == 0 ? IDLE_NANOS : 0);
            boolean signalled = signals.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            if (lastRequestBytes < LARGE_REQUEST_BYTES && sinceSendMillis() < LONE_MILLIS) {
                collect();
            }
            signals.drainPermits();
            return signalled;
        }

        /** Waits while the other followers commit the entries in time without this one. */
        private void collect() throws InterruptedException {
            collecting = true;
            signals.drainPermits();
            long dueIndex = RaftLog.INVALID_LOG_INDEX;
            while (isSpare()
                    && dueIndex <= getRaftLog().getLastCommittedIndex()
                    && sinceSendMillis() < COLLECT_MILLIS
                    && getHeartbeatWaitTimeMs() > 0
                    && isRunning()) {
                dueIndex = getRaftLog().getNextIndex() - 1;
                var _ = signals.tryAcquire(COMMIT_MILLIS, TimeUnit.MILLISECONDS);
            }
            collecting = false;
        }
    }
}
