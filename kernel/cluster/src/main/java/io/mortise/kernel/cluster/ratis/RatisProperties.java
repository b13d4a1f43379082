// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.member.Member;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Builds the Ratis configuration of a cluster's member. */
final class RatisProperties {
    /** The limit of one request to a follower, which must exceed the largest entry. */
    static final int REQUEST_BYTES = 4 << 20;

    private static final int SEGMENT_BYTES = 8 << 20;

    private static final int QUEUE_BYTES = 16 << 20;

    private RatisProperties() {}

    static RaftProperties of(Member self, Path directory, int electionTimeoutMillis) {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        transport(properties, self);
        elections(properties, electionTimeoutMillis);
        log(properties);
        appender(properties, electionTimeoutMillis);
        // A commit may need a new voter, so that must be close to the leader.
        RaftServerConfigKeys.setStagingCatchupGap(properties, 64);
        // Checkpoints take the place of snapshots, and proposals are never retried.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(1_000));
        return properties;
    }

    /** Lets the only voter of a group elect itself without waiting for a leader. */
    static void electAtOnce(RaftProperties properties) {
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(50));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(100));
    }

    private static void transport(RaftProperties properties, Member self) {
        GrpcConfigKeys.Server.setHost(properties, self.host());
        GrpcConfigKeys.Server.setPort(properties, self.port());
        GrpcConfigKeys.setMessageSizeMax(properties, bytes(2 * REQUEST_BYTES));
        GrpcConfigKeys.setFlowControlWindow(properties, bytes(2 * REQUEST_BYTES));
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 4);
    }

    private static void elections(RaftProperties properties, int timeoutMillis) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(timeoutMillis));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(2L * timeoutMillis));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, millis(10L * timeoutMillis));
        // With a lower threshold, a busy follower would skip elections for a late timer.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(timeoutMillis));
        // A node needs no restart after a long pause: a leader is deposed, and a follower catches
        // up.
        RaftServerConfigKeys.setCloseThreshold(
                properties, TimeDuration.valueOf(365, TimeUnit.DAYS));
        // This is also the pause of the JVM after which a leader steps down.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, millis(2L * timeoutMillis));
    }

    private static void log(RaftProperties properties) {
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // Otherwise a follower takes a longer request for a repeated one if both begin with the
        // same entry, and confirms entries that it has dropped. RequestGate orders the requests.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // Otherwise Ratis writes and forces a further entry for every commit.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, bytes(SEGMENT_BYTES));
        // SegmentWriter preallocates instead.
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, bytes(0));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, bytes(3 * SEGMENT_BYTES));
        RaftServerConfigKeys.Log.setQueueByteLimit(properties, bytes(QUEUE_BYTES));
        RaftServerConfigKeys.Write.setByteLimit(properties, bytes(2 * QUEUE_BYTES));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, bytes(REQUEST_BYTES + (64 << 10)));
        // Ratis purges whole segments, so a larger gap would save no work.
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }

    private static void appender(RaftProperties properties, int electionTimeoutMillis) {
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, bytes(REQUEST_BYTES));
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(
                properties, TimeDuration.valueOf(100, TimeUnit.MICROSECONDS));
        // A delay above the heartbeat interval would leave a follower without entries (RATIS-2523).
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(
                properties, "1ms,10," + electionTimeoutMillis / 4 + "ms," + Integer.MAX_VALUE / 2);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private static SizeInBytes bytes(int bytes) {
        return SizeInBytes.valueOf(bytes);
    }
}
