// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.runtime.Clock;

import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * The metadata log for two or more nodes, replicated by one Ratis group. Any node may propose
 * entries, and the leader orders them. Reads use the local image and never go through Ratis.
 *
 * <p>The node with the lowest id provides a new group's initial state, which is empty or a snapshot
 * from its time as a single node. Ratis writes its own files, so this log is tested against kill -9
 * but not against power loss.
 */
public final class RatisMetadataLog implements MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);
    private static final long FOUNDING_SECONDS = 120;
    private static final long START_MILLIS = 15_000;
    private static final long SNAPSHOT_MILLIS = 30_000;

    private final RatisSettings settings;
    private final List<byte[]> seed;
    private final RandomGenerator random;
    private final RetryDeadline retryDeadline;
    private @Nullable RaftServer server;
    private @Nullable RaftClient client;

    /** True if the last proposal failed to reach a majority. */
    private volatile boolean away;

    /**
     * Creates the log without starting it.
     *
     * @param seed the initial state of a new group, as returned by {@link
     *     MetadataLog.StateMachine#snapshot}; used only by the founder
     */
    public RatisMetadataLog(
            RatisSettings settings, List<byte[]> seed, RandomGenerator random, Clock clock) {
        this.settings = settings;
        this.seed = List.copyOf(seed);
        this.random = random;
        this.retryDeadline = new RetryDeadline(clock);
    }

    @Override
    public void start(StateMachine machine) throws IOException {
        RaftGroup raftGroup = GroupProperties.group(settings);
        String groupName = raftGroup.getGroupId().getUuid().toString();
        GroupStateMachine group =
                new GroupStateMachine(
                        machine, settings.directory().resolve(groupName).resolve("sm"));
        server = server(group, raftGroup);
        server.start();
        client =
                RaftClient.newBuilder()
                        .setProperties(GroupProperties.of(settings))
                        .setParameters(new Parameters())
                        .setRaftGroup(raftGroup)
                        .setRetryPolicy(retryDeadline)
                        .build();
        try {
            join(group);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private RaftServer server(GroupStateMachine group, RaftGroup raftGroup) throws IOException {
        DiskFileLayer files = new DiskFileLayer(settings.directory());
        boolean present = files.exists(raftGroup.getGroupId().getUuid() + "/current/raft-meta");
        return RaftServer.newBuilder()
                .setServerId(GroupProperties.id(settings.nodeId()))
                .setGroup(raftGroup)
                .setProperties(GroupProperties.of(settings))
                .setParameters(new Parameters())
                .setStateMachine(group)
                .setOption(present ? StartupOption.RECOVER : StartupOption.FORMAT)
                .build();
    }

    /**
     * Catches up with the group, or founds it if it is new. Without a majority, a node that has
     * stored state continues with that state.
     */
    private void join(GroupStateMachine group) throws IOException {
        try {
            passBarrier(group);
        } catch (IOException e) {
            if (!group.founded().isDone()) {
                throw new IOException(
                        "the metadata group "
                                + settings.peers()
                                + " has no leader and this node has no stored metadata: "
                                + PlainFailure.text(e),
                        e);
            }
            LOG.warn(
                    "The metadata group {} has no leader yet; this node continues with its stored"
                            + " metadata.",
                    settings.peers());
            LOG.debug("Could not catch up with the metadata group.", e);
            return;
        }
        if (!group.founded().isDone() && settings.founder()) {
            found();
        }
        await(
                group.founded(),
                "the initial metadata from node " + lowest() + ", which founds the group");
    }

    private int lowest() {
        return settings.peers().stream().mapToInt(RatisSettings.Peer::id).min().orElseThrow();
    }

    private void passBarrier(GroupStateMachine group) throws IOException {
        long first = random.nextLong();
        long second = random.nextLong();
        CompletableFuture<Void> passed = group.barrier(first, second);
        send(new GroupEntry(GroupEntry.Kind.BARRIER, first, second, new byte[0]), START_MILLIS);
        await(passed, "the committed entries of the metadata group");
    }

    private void found() throws IOException {
        List<byte[]> chunks = seed.isEmpty() ? List.of(new byte[0]) : seed;
        for (int i = 0; i < chunks.size(); i++) {
            send(
                    new GroupEntry(GroupEntry.Kind.FOUNDING, i, chunks.size(), chunks.get(i)),
                    START_MILLIS);
        }
    }

    private static void await(CompletableFuture<Void> future, String what) throws IOException {
        try {
            future.get(FOUNDING_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException(
                    "timed out after " + FOUNDING_SECONDS + " s waiting for " + what, e);
        } catch (ExecutionException e) {
            throw new IOException("failed to get " + what, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + what, e);
        }
    }

    @Override
    public MetadataQuorum quorum() {
        RaftServer.Division division = division();
        Map<RaftPeerId, Long> committed = new HashMap<>();
        RaftPeerId leading = division == null ? null : division.getInfo().getLeaderId();
        if (division != null) {
            for (var it : division.getCommitInfos()) {
                committed.put(RaftPeerId.valueOf(it.getServer().getId()), it.getCommitIndex() + 1);
            }
        }
        int leader = -1;
        List<MetadataQuorum.Voter> voters = new ArrayList<>();
        for (RatisSettings.Peer peer : settings.peers()) {
            RaftPeerId id = GroupProperties.id(peer.id());
            leader = id.equals(leading) ? peer.id() : leader;
            voters.add(new MetadataQuorum.Voter(peer.id(), committed.getOrDefault(id, -1L)));
        }
        voters.sort(Comparator.comparingInt(MetadataQuorum.Voter::id));
        return new MetadataQuorum(
                leader, division == null ? 0 : division.getInfo().getCurrentTerm(), voters);
    }

    /** Returns this node's Ratis division of the group, or null if it has none. */
    private RaftServer.@Nullable Division division() {
        RaftServer serving = server;
        try {
            return serving == null
                    ? null
                    : serving.getDivision(GroupProperties.group(settings).getGroupId());
        } catch (IOException e) {
            return null;
        }
    }

    /** Returns true if this node is the group's leader and is ready to serve requests. */
    public boolean leads() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().isLeaderReady();
    }

    /** Returns true if this node knows no leader. Elections continue without any request. */
    private boolean leaderless() {
        RaftServer.Division division = division();
        DivisionInfo info = division == null ? null : division.getInfo();
        return info == null
                || info.isCandidate()
                || (info.isFollower() && info.getLeaderId() == null);
    }

    /**
     * Proposes an entry and retries during an election. Fails immediately if the previous proposal
     * failed and there is still no leader.
     */
    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        if (away && leaderless()) {
            return unavailable("no leader is elected yet");
        }
        try {
            send(new GroupEntry(GroupEntry.Kind.PROPOSAL, 0, 0, entry), settings.patienceMillis());
            away = false;
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            LOG.debug("A proposal to the metadata group failed.", e);
            away = true;
            return unavailable("no answer within " + settings.patienceMillis() / 1_000 + " s");
        }
    }

    private static CompletionStage<Void> unavailable(String why) {
        return CompletableFuture.failedFuture(
                new RefusedException(
                        Reason.METADATA_UNAVAILABLE,
                        "the metadata group has no majority or no leader: " + why));
    }

    private void send(GroupEntry entry, long millis) throws IOException {
        RaftClient sender = client;
        if (sender == null) {
            throw new IOException("the metadata log is not open");
        }
        retryDeadline.begin(millis);
        RaftClientReply reply =
                sender.io().send(Message.valueOf(ByteString.copyFrom(entry.bytes())));
        if (!reply.isSuccess()) {
            throw new IOException(String.valueOf(reply.getException()));
        }
    }

    @Override
    public void snapshot() throws IOException {
        RaftClient sender = client;
        if (sender != null) {
            retryDeadline.begin(SNAPSHOT_MILLIS);
            sender.getSnapshotManagementApi(GroupProperties.id(settings.nodeId()))
                    .create(1, SNAPSHOT_MILLIS);
        }
    }

    @Override
    public void close() throws IOException {
        RaftClient sender = client;
        RaftServer serving = server;
        client = null;
        server = null;
        if (sender != null) {
            sender.close();
        }
        if (serving != null) {
            serving.close();
        }
    }
}
