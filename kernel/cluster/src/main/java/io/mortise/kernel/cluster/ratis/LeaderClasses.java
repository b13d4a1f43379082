// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.TextFormat;

import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Properties;

/** Loads the code that Ratis needs between a vote and the new leader's first commit. */
public final class LeaderClasses {
    private static final List<String> NAMES =
            List.of(
                    "grpc.metrics.GrpcServerMetrics",
                    "grpc.server.GrpcLogAppender",
                    "retry.MultipleLinearRandomRetry",
                    "server.impl.FollowerInfoImpl",
                    "server.impl.LeaderStateImpl",
                    "server.impl.PendingRequests",
                    "server.impl.WatchRequests",
                    "server.leader.LogAppenderDaemon",
                    "server.metrics.LogAppenderMetrics",
                    "util.BatchLogger",
                    "util.ResourceSemaphore");

    private LeaderClasses() {}

    /** Blocks for some tenths of a second. */
    public static void load() throws ClassNotFoundException, IOException {
        // Ratis stores a vote as properties, whose comment needs the names of all time zones.
        new Properties().store(Writer.nullWriter(), "");
        // A follower formats its last reply when a leader's stream ends. The first such call builds
        // the descriptors of all messages, which takes longer than the vote.
        var _ =
                TextFormat.shortDebugString(
                        AppendEntriesReplyProto.newBuilder()
                                .setServerReply(
                                        RaftRpcReplyProto.newBuilder()
                                                .setReplyId(ByteString.copyFromUtf8("0"))
                                                .setRaftGroupId(
                                                        RaftGroupIdProto.getDefaultInstance())
                                                .setCallId(1)
                                                .setSuccess(true))
                                .setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
                                .build());
        for (String name : NAMES) {
            for (Class<?> member : Class.forName("org.apache.ratis." + name).getNestMembers()) {
                var _ = member.getDeclaredConstructors(); // Reflection links a class.
            }
        }
    }
}
