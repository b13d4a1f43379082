// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.ratis.RatisGroupLog;
import io.mortise.kernel.cluster.replication.ReplicationOptions;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.core.DiskGuard;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Durability;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * This node as a member of its cluster, from the opening of its logs until it leaves the group. One
 * thread calls {@link #connect}, {@link #join} and {@link #close}; the queries are thread-safe.
 */
public final class ClusterNode implements AutoCloseable {
    /** The direct memory that Ratis' log and transport need. */
    public static final long DIRECT_BYTES = 48 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    private static final String DIRECTORY = "cluster";
    private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LAST_COMMITS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterConfig config;
    private final int nodeId;
    private final @Nullable ClusterKey key;
    private final DiskFileLayer files;
    private final Clock clock;
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final Replicator replicator;
    private volatile @Nullable Members members;
    private @Nullable Registration watching;
    private boolean closed;

    /** The leader that was logged last. Used only by the watching task. */
    private int loggedLeader = -1;

    /**
     * Reads this node's checkpoint and metadata. May block.
     *
     * @param data the data directory, locked by this process
     * @param metadata this node's local metadata log, not yet started
     */
    public ClusterNode(
            ClusterConfig config,
            int nodeId,
            @Nullable ClusterKey key,
            DiskFileLayer data,
            MetadataLog metadata,
            Clock clock,
            Scheduler scheduler,
            RandomGenerator random,
            Replicator.Listener listener)
            throws IOException {
        this.config = config;
        this.nodeId = nodeId;
        this.key = key;
        this.files = data.below(DIRECTORY);
        data.forceDirectory("");
        this.clock = clock;
        this.scheduler = scheduler;
        this.random = random;
        this.replicator =
                new Replicator(
                        ReplicationOptions.of(config.electionTimeoutMillis()),
                        files,
                        metadata,
                        clock,
                        scheduler,
                        random,
                        proposer -> DedicatedThreads.start("mortise-proposer", proposer),
                        listener);
    }

    public Replicator replicator() {
        return replicator;
    }

    /** Returns the number of nodes, each of which stores every partition. */
    public int size() {
        return config.peers().size();
    }

    /** Returns the state of the other nodes. */
    public List<PeerStatus> peers() {
        Members connected = members;
        return connected == null ? List.of() : connected.peers();
    }

    /**
     * Opens the peer link.
     *
     * @return a stage that completes with the members once the cluster has been founded
     */
    public CompletionStage<List<Member>> connect(LogHost logs, String version) throws IOException {
        Members opened =
                Members.open(
                        config,
                        nodeId,
                        key,
                        files,
                        () -> report(logs, version),
                        scheduler,
                        clock,
                        random);
        members = opened;
        watching = scheduler.repeat(() -> watch(logs), WATCH_NANOS);
        return opened.founded();
    }

    /**
     * Joins the Raft group as a passive node. Call it when all logs have been opened.
     *
     * @throws IOException if this node is not a complete replica, or Ratis cannot start
     */
    public void join(List<Member> founded) throws IOException {
        replicator.start(
                new RatisGroupLog(
                        files, founded, nodeId, key, config.electionTimeoutMillis(), scheduler));
    }

    private NodeReport report(LogHost logs, String version) {
        return new NodeReport(
                version,
                replicator.role().name().toLowerCase(Locale.ROOT),
                replicator.status().term(),
                replicator.appliedIndex(),
                logs.fullDisks().stream().findFirst().orElse(null),
                logs.engines().keySet(),
                List.of(),
                Map.of());
    }

    /**
     * Returns those of this node's engines that a topic may use. Every member must run them, and
     * they must either force their data or store none.
     */
    public Map<String, Set<Durability>> sharedEngines(Map<String, Set<Durability>> local) {
        Map<String, Set<Durability>> shared = new TreeMap<>(local);
        shared.values().removeIf(it -> it.contains(Durability.OS) && !it.contains(Durability.DISK));
        for (PeerStatus peer : peers()) {
            NodeReport report = peer.report();
            if (report != null) {
                shared.keySet().retainAll(report.engines());
            }
        }
        return shared;
    }

    private void watch(LogHost logs) {
        replicator.reportFullDisk(fullDisk(logs));
        GroupStatus status = replicator.status();
        if (status.leader() != loggedLeader && status.leader() >= 0 && status.leader() != nodeId) {
            LOG.info(
                    "Node {} is passive; node {} is active in term {}",
                    nodeId,
                    status.leader(),
                    status.term());
        }
        loggedLeader = status.leader();
    }

    /** A follower cannot refuse a committed entry, so the leader refuses clients on its behalf. */
    private @Nullable String fullDisk(LogHost logs) {
        if (!logs.fullDisks().isEmpty()) {
            return "the disk is full. " + DiskGuard.REMEDY;
        }
        for (PeerStatus peer : peers()) {
            NodeReport report = peer.report();
            if (peer.reachable() && report != null && report.fullDisk() != null) {
                return "the disk of node " + peer.nodeId() + " is full. " + DiskGuard.REMEDY;
            }
        }
        return null;
    }

    /** Leaves the group. A leader first commits what it has sequenced, and then hands over. */
    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        long deadline = clock.nanoTime() + LAST_COMMITS_NANOS;
        while (!replicator.isIdle() && deadline - clock.nanoTime() > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
        if (watching != null) {
            watching.close();
        }
        try (Members _ = members) {
            replicator.close();
        }
    }
}
