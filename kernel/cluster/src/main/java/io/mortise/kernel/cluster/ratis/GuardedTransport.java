// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.function.LongConsumer;

/**
 * Ratis' gRPC transport, with this package's checks between it and the server. Ratis of an earlier
 * release understands all messages on the wire. The class is public because Ratis creates it by
 * name.
 */
public final class GuardedTransport implements RpcType {
    private static final String GUARDS = GuardedTransport.class.getName();

    /** The checks of one server. */
    record Guards(
            GroupMembers members,
            RequestGate gate,
            VoteRestriction votes,
            LeaderLease lease,
            LogDirectorySync sync,
            LongConsumer onUnreadable) {}

    /** Makes a server that is built with these arguments use this transport. */
    static void install(RaftProperties properties, Parameters parameters, Guards guards) {
        RaftConfigKeys.Rpc.setType(properties, new GuardedTransport());
        parameters.put(GUARDS, guards, Guards.class);
    }

    /** Returns a server's transport without the checks. */
    static GrpcServicesImpl grpc(RaftServer server) {
        return ((Outbound) server.getServerRpc()).grpc();
    }

    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(
                new GrpcFactory(parameters),
                parameters.getNonNull(GUARDS, Guards.class),
                new ReplyOrder());
    }

    private record Factory(GrpcFactory grpc, Guards guards, ReplyOrder replies)
            implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return grpc.getRpcType();
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            var inbound =
                    (RaftServer)
                            Proxy.newProxyInstance(
                                    RaftServer.class.getClassLoader(),
                                    new Class<?>[] {RaftServer.class},
                                    (_, method, arguments) -> invoke(server, method, arguments));
            return new Outbound(
                    (GrpcServicesImpl) grpc.newRaftServerRpc(inbound),
                    guards.gate(),
                    guards.votes(),
                    guards.members());
        }

        private Object invoke(RaftServer server, Method method, Object[] arguments)
                throws Throwable {
            if (arguments != null) {
                RequestGate.requireAddressee(server, arguments[0]);
            }
            try {
                return switch (method.getName()) {
                    case "appendEntriesAsync" ->
                            guards.gate().append(server, (AppendEntriesRequestProto) arguments[0]);
                    case "requestVote" ->
                            guards.gate().vote(server, (RequestVoteRequestProto) arguments[0]);
                    case "startLeaderElection" ->
                            guards.gate()
                                    .takeOver(
                                            server, (StartLeaderElectionRequestProto) arguments[0]);
                    default -> method.invoke(server, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            try {
                // The leader's vote for itself must be durable before it sends an entry.
                guards.sync().forceTerm(division.getInfo().getCurrentTerm());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new EntrySender(
                    division,
                    guards.lease().observe(division, leader, follower),
                    follower,
                    GuardedTransport.grpc(division.getRaftServer()),
                    ListenerSenders.prepare(division, leader, follower, guards.members())
                            ? null
                            : replies,
                    guards.onUnreadable());
        }
    }

    /** Sends requests to the other members, except those of a candidacy that is not allowed. */
    private record Outbound(
            GrpcServicesImpl grpc, RequestGate gate, VoteRestriction votes, GroupMembers members)
            implements RaftServerRpc {
        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request)
                throws IOException {
            if (!votes.allows(TermIndex.valueOf(request.getCandidateLastEntry()))) {
                throw new IOException("this member may lack committed entries");
            }
            return grpc.requestVote(gate.markUnlessHandover(request));
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
            return grpc.appendEntries(request);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
            return grpc.installSnapshot(request);
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(
                StartLeaderElectionRequestProto request) throws IOException {
            return grpc.startLeaderElection(request);
        }

        @Override
        public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {
            grpc.handleException(peer, e, reconnect);
        }

        @Override
        public void notifyNotLeader(RaftGroupId group) {
            grpc.notifyNotLeader(group);
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {
            grpc.addRaftPeers(peers.stream().map(members::withCurrentAddress).toList());
        }

        @Override
        public RpcType getRpcType() {
            return grpc.getRpcType();
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return grpc.getInetSocketAddress();
        }

        @Override
        public void start() throws IOException {
            grpc.start();
        }

        @Override
        public void close() throws IOException {
            grpc.close();
        }
    }
}
