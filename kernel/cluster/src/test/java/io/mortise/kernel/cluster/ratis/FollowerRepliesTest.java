// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.TcpProxy;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Plays a leader against a real Ratis follower. Each request has its own stream, as after a
 * connection reset.
 */
@Timeout(120)
@Tag("no-rerun")
final class FollowerRepliesTest {
    private static final int NO_ELECTIONS_MILLIS = 600_000;

    private final List<Member> members = TestMember.threeMembers();
    private TestMember follower;
    private ManagedChannel channel;
    private MemberId addressee = members.getFirst().id();
    private long leaderCommit = -1;
    private int paddingBytes;

    @BeforeEach
    void startWithOneEntry(@TempDir Path directory) {
        follower = new TestMember(directory, members, 0, NO_ELECTIONS_MILLIS);
        follower.start();
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", follower.member.port())
                        .usePlaintext()
                        .build();
        assertThat(append(1, 0, 0).join().getResult()).isEqualTo(AppendResult.SUCCESS);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        follower.close();
    }

    @Test
    void aLongerRequestWithTheSameFirstEntryIsStoredWhole() throws IOException {
        holdForceOf(1, 2);
        var resent = append(1, 1, 4);
        assertNoReply(resent);

        follower.holdsForces = false;

        assertThat(resent.join().getMatchIndex()).isEqualTo(4);
        assertThat(storedText()).contains("term 1 index 3", "term 1 index 4");
    }

    @Test
    void aRepeatedRequestIsConfirmedOnlyAfterTheForce() throws IOException {
        holdForceOf(1, 4);
        var resent = append(1, 1, 2);
        assertNoReply(resent);

        follower.holdsForces = false;

        assertThat(resent.join().getMatchIndex()).isEqualTo(2);
        assertThat(storedText()).contains("term 1 index 2");
    }

    @Test
    void aLaterTermReplacesEntriesThatWaitForTheirForce() throws IOException {
        holdForceOf(1, 2);
        var replacing = append(2, 1, 2);
        assertNoReply(replacing);

        follower.holdsForces = false;

        assertThat(replacing.join().getMatchIndex()).isEqualTo(2);
        assertThat(storedText()).contains("term 2 index 2");
        assertThat(follower.durableVote).contains("term=2");
    }

    /** The leader lists a member as in sync, and purges its log, by this index. */
    @Test
    void theReportedCommitIndexCoversOnlyForcedEntries() {
        holdForceOf(1, 4);
        leaderCommit = 4;

        AppendEntriesReplyProto heartbeat = append(1, 5, 4).join();

        assertThat(heartbeat.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(heartbeat.getFollowerCommit()).isZero();
    }

    @Test
    void aVoteIsDurableBeforeItIsSent() {
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(from(2))
                        .setCandidateTerm(5)
                        .setCandidateLastEntry(TermIndex.valueOf(1, 0).toProto())
                        .build();

        RequestVoteReplyProto reply =
                RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(request);

        assertThat(reply.getServerReply().getSuccess()).isTrue();
        assertThat(follower.durableVote).contains("term=5", members.get(2).id().toString());
    }

    /** A candidate may have had this member's pre-vote before the leader's late heartbeat. */
    @Test
    void aVoteOutsideAHandoverIsDeniedDuringTheLeadersLease() {
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(from(2).setTimeoutMs(1))
                        .setCandidateTerm(2)
                        .setCandidateLastEntry(TermIndex.valueOf(1, 0).toProto())
                        .build();

        RequestVoteReplyProto reply =
                RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(request);

        assertThat(reply.getServerReply().getSuccess()).isFalse();
        assertThat(append(1, 1, 1).join().getResult()).isEqualTo(AppendResult.SUCCESS);
    }

    @Test
    void aFollowerThatCannotApplyWithholdsRepliesAndThenRefusesEntries() {
        follower.refusesEntries = true;
        paddingBytes = 2 << 20;
        leaderCommit = 1_000;
        long last = ApplyBacklog.MAX_BYTES / paddingBytes;
        List<CompletableFuture<AppendEntriesReplyProto>> replies = new ArrayList<>();
        for (long index = 1; index <= last; index++) {
            long sent = index;
            replies.add(append(1, index, index));
            Await.until(
                    "the entry is stored",
                    () -> follower.log().status().commitIndexes().getOrDefault(0, -1L) == sent);
        }

        assertThatThrownBy(append(1, last + 1, last + 1)::join)
                .hasMessageContaining("has yet to apply");
        assertThat(replies.stream().filter(CompletableFuture::isDone))
                .hasSizeLessThan((int) (ApplyBacklog.DELAY_BYTES / paddingBytes));

        follower.refusesEntries = false;
        assertThat(replies.getLast().join().getMatchIndex()).isEqualTo(last);
        assertThat(append(1, last + 1, last + 1).join().getMatchIndex()).isEqualTo(last + 1);
    }

    @Test
    void entriesForAnEarlierDiskAtTheSameAddressAreRefused() {
        addressee = new MemberId(follower.member.nodeId(), "earlier");

        assertThatThrownBy(() -> append(1, 0, 1).join()).hasMessageContaining("not " + addressee);
    }

    /** Netty's graceful close would wait for TCP to give up, which takes a quarter of an hour. */
    @Test
    void aFollowerClosesAlthoughItsRepliesCannotBeSent() throws Exception {
        var stalled = new AtomicBoolean();
        TcpProxy.Filter replies =
                (bytes, count, to) -> {
                    if (stalled.get()) {
                        new CountDownLatch(1).await();
                    }
                    to.write(bytes, 0, count);
                };
        var server = new InetSocketAddress("127.0.0.1", follower.member.port());
        try (var link =
                new TcpProxy(
                        it ->
                                it.connect(server, 4_096)
                                        .forward(TcpProxy.Filter.UNCHANGED, replies))) {
            channel.shutdownNow();
            channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", link.port())
                            .usePlaintext()
                            .flowControlWindow(64 << 20)
                            .build();
            assertThat(append(1, 1, 1).join().getResult()).isEqualTo(AppendResult.SUCCESS);
            stalled.set(true);

            // Each rejection repeats the sender's name, so these fill the socket's buffer.
            var stream =
                    RaftServerProtocolServiceGrpc.newStub(channel)
                            .appendEntries(new Reply(new CompletableFuture<>()));
            var stale = from(1).setRequestorId(ByteString.copyFromUtf8("x".repeat(200_000)));
            for (int i = 0; i < 30; i++) {
                stream.onNext(
                        AppendEntriesRequestProto.newBuilder().setServerRequest(stale).build());
            }
            stream.onNext(
                    AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(from(2))
                            .setLeaderTerm(2)
                            .build());
            Await.until("all are answered", () -> follower.log().status().term() == 2);

            CompletableFuture.runAsync(follower::stop).get(60, TimeUnit.SECONDS);
        }
    }

    private void holdForceOf(long first, long last) {
        follower.holdsForces = true;
        var _ = append(1, first, last);
        Await.until("the force begins", () -> follower.log().localStatus().forcingNanos() > 0);
    }

    private static void assertNoReply(CompletableFuture<AppendEntriesReplyProto> reply) {
        assertThatThrownBy(() -> reply.get(500, TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
    }

    private String storedText() throws IOException {
        return Files.readString(follower.openSegment(), StandardCharsets.ISO_8859_1);
    }

    private RaftRpcRequestProto.Builder from(int nodeId) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(members.get(nodeId).id().toString()))
                .setReplyId(ByteString.copyFromUtf8(addressee.toString()))
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(
                                TestMember.group(members, 0).groupId()));
    }

    /** Sends entries that follow one of term 1. The leader's node id equals its term. */
    private CompletableFuture<AppendEntriesReplyProto> append(int term, long first, long last) {
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(from(term))
                        .setLeaderTerm(term)
                        .setLeaderCommit(leaderCommit);
        if (first > 0) {
            request.setPreviousLog(TermIndex.valueOf(1, first - 1).toProto());
        }
        for (long index = first; index <= last; index++) {
            String text = "term " + term + " index " + index + " ".repeat(paddingBytes);
            request.addEntries(
                    LogEntryProto.newBuilder()
                            .setTerm(term)
                            .setIndex(index)
                            .setStateMachineLogEntry(
                                    StateMachineLogEntryProto.newBuilder()
                                            .setClientId(ClientId.randomId().toByteString())
                                            .setLogData(ByteString.copyFromUtf8(text))));
        }
        var reply = new Reply(new CompletableFuture<>());
        RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(reply).onNext(request.build());
        return reply.future();
    }

    private record Reply(CompletableFuture<AppendEntriesReplyProto> future)
            implements StreamObserver<AppendEntriesReplyProto> {
        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            future.complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            future.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
