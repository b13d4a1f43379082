// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.ClusterStatus.NodeStatus;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.cluster.ratis.RatisGroupLog;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.ReplicationOptions;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Durability;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
    private static final int CHECKS_PER_REPAIR_TURN = 8;
    private static final long LAST_COMMITS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterConfig config;
    private final int nodeId;
    private final @Nullable ClusterKey key;
    private final DiskFileLayer files;
    private final Clock clock;
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final Replicator replicator;
    private final NodeRegistry registry;
    private final ClusterView view;
    private final AdminForwarding forwarding = new AdminForwarding();
    private volatile List<Alarm> alarms = List.of();
    private volatile ClusterStatus status;
    private volatile ReplicaSet replicas;
    private volatile @Nullable Members members;
    private volatile GroupStatus reportedGroup = GroupStatus.UNKNOWN;
    private @Nullable PeerSources sources;
    private @Nullable Registration watching;

    /** The number of consecutive checks at which the cluster could have spared this node. */
    private int spareChecks;

    /**
     * Reads this node's checkpoint and metadata. May block.
     *
     * @param data the data directory, locked by this process
     * @param metadata this node's local metadata log, not yet started
     * @param faults the faults that this process has found, also in earlier openings
     */
    public ClusterNode(
            ClusterConfig config,
            int nodeId,
            @Nullable ClusterKey key,
            DiskFileLayer data,
            LocalMetadataLog metadata,
            ReplicaFaults faults,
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
                        ReplicationOptions.of(
                                config.electionTimeoutMillis(),
                                config.maxRaftLogBytes(),
                                config.copyBytesPerSecond()),
                        files,
                        metadata,
                        faults,
                        clock,
                        scheduler,
                        random,
                        proposer -> DedicatedThreads.start("mortise-proposer", proposer),
                        new RoleEvents(listener));
        replicator.onDamage(this::damaged);
        this.registry = new NodeRegistry(replicator.metadata());
        this.view = new ClusterView(config.peers(), nodeId);
        this.status =
                new ClusterStatus(
                        -1, 0, 0, -1, List.of(), List.of("this node is opening its logs"));
        this.replicas =
                new ReplicaSet(config.peers().stream().map(Peer::id).toList(), List.of(nodeId));
    }

    public Replicator replicator() {
        return replicator;
    }

    /** Returns the number of nodes, each of which stores every partition. */
    public int size() {
        return config.peers().size();
    }

    /** Returns this node's view of the cluster, which is at most a fraction of a second old. */
    public ClusterStatus status() {
        return status;
    }

    /** Returns the nodes that store the partitions, as the active node sees them. */
    public ReplicaSet replicas() {
        return replicas;
    }

    /** Returns the other nodes whose client addresses are known, whether or not they run. */
    public List<Node> otherNodes() {
        List<Node> nodes = new ArrayList<>();
        for (Peer peer : config.peers()) {
            NodeRegistry.Entry entry = registry.find(peer.id());
            if (peer.id() != nodeId && entry != null) {
                nodes.add(new Node(peer.id(), entry.endpoints()));
            }
        }
        return nodes;
    }

    /** Returns the Raft group as the quorum that stores the metadata. */
    public MetadataQuorum quorum() {
        ClusterStatus now = status;
        return new MetadataQuorum(
                now.active(),
                now.term(),
                now.members().stream()
                        .map(
                                it ->
                                        new MetadataQuorum.Voter(
                                                it.id(),
                                                it.commitIndex() < 0 ? -1 : it.commitIndex() + 1))
                        .toList());
    }

    /** Returns the cluster's conditions that an operator must correct, as this node sees them. */
    public List<Alarm> alarms() {
        return alarms;
    }

    /**
     * Has another node, which is the active one, handle a request of the command line. Blocks.
     *
     * @throws io.mortise.spi.RefusedException if that node does not answer
     */
    public Response forward(int active, Request request) {
        Peer peer =
                config.peers().stream().filter(it -> it.id() == active).findFirst().orElseThrow();
        return forwarding.forward(link(), peer, request, () -> group().leader() == active);
    }

    /** Returns true if another node is reachable and has reported that it serves clients. */
    public boolean isReady(int otherNode) {
        return peers().stream()
                .filter(it -> it.nodeId() == otherNode && it.reachable())
                .map(PeerStatus::report)
                .anyMatch(it -> it != null && it.ready());
    }

    /** Returns the peer link. Call it after {@link #connect}. */
    public PeerLink link() {
        return Objects.requireNonNull(members).link();
    }

    private List<PeerStatus> peers() {
        Members connected = members;
        return connected == null ? List.of() : connected.peers();
    }

    /**
     * Opens the peer link.
     *
     * @return a stage that completes with the members once the cluster has been founded
     */
    public CompletionStage<List<Member>> connect(LogHost logs, NodeDescription self)
            throws IOException {
        Members opened =
                Members.open(
                        config,
                        nodeId,
                        key,
                        files,
                        () -> report(logs, self),
                        scheduler,
                        clock,
                        random);
        members = opened;
        opened.link()
                .serveCopies(
                        request ->
                                CompletableFuture.supplyAsync(
                                        () -> replicator.serveCopy(request), scheduler::execute));
        opened.link()
                .holdRelayedWhile(
                        () -> replicator.role() == Role.ACTIVE && !self.ready().getAsBoolean());
        watch(logs, self);
        watching = scheduler.repeat(() -> watch(logs, self), WATCH_NANOS);
        return opened.founded();
    }

    /**
     * Joins the Raft group as a passive node, or first copies what this node lacks. Call it when
     * all logs have been opened.
     *
     * @return true if the node has joined
     * @throws IOException if a log cannot be opened, or Ratis cannot start
     */
    public boolean join(List<Member> founded) throws IOException {
        if (replicator.isCopying()) {
            LOG.info("Node {} copies what it lacks from the other nodes", nodeId);
            sources = new PeerSources(Objects.requireNonNull(members), config.peers());
            replicator.copy(sources);
            return false;
        }
        replicator.start(
                new RatisGroupLog(
                        files,
                        founded,
                        nodeId,
                        key,
                        config.electionTimeoutMillis(),
                        config.maxRaftLogBytes(),
                        scheduler));
        return replicator.role() != Role.ENDED;
    }

    /**
     * Returns the status of the group. A node that copies is not in it, and knows the leader from
     * the other nodes' reports.
     */
    public GroupStatus group() {
        return replicator.isCopying() ? reportedGroup : replicator.status();
    }

    private void damaged() {
        if (replicator.role() == Role.ACTIVE) {
            yieldIfDamaged();
        }
    }

    /**
     * Ends the leadership of a node with damaged records, unless every other node has some too. The
     * node remains a voter, because its Raft log is intact.
     */
    private void yieldIfDamaged() {
        String own = replicator.damage();
        if (own != null
                && peers().stream()
                        .map(PeerStatus::report)
                        .anyMatch(it -> it == null || it.damage() == null)) {
            replicator.failed("another node may have an intact copy of " + own);
        }
    }

    /** Passes role changes on, except an election that this node must decline. */
    private final class RoleEvents implements Replicator.Listener {
        private final Replicator.Listener listener;

        RoleEvents(Replicator.Listener listener) {
            this.listener = listener;
        }

        @Override
        public void elected(long term) {
            yieldIfDamaged();
            if (replicator.role() == Role.ACTIVE) {
                listener.elected(term);
            }
        }

        @Override
        public void ended(String why) {
            listener.ended(why);
        }

        @Override
        public void copied() {
            listener.copied();
        }
    }

    private NodeReport report(LogHost logs, NodeDescription self) {
        Role role = replicator.role();
        return new NodeReport(
                self.version(),
                (role == Role.ENDED ? Role.OPENING : role).name().toLowerCase(Locale.ROOT),
                replicator.status().term(),
                replicator.appliedIndex(),
                logs.fullDisks().stream().findFirst().orElse(null),
                replicator.damage(),
                replicator.copyProgress(),
                self.lastFailure(),
                logs.engines().keySet(),
                self.endpoints(),
                self.settings(),
                self.ready().getAsBoolean());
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

    private void watch(LogHost logs, NodeDescription self) {
        NodeReport own = report(logs, self);
        List<PeerStatus> peers = peers();
        replicator.reportFullDisk(ClusterView.fullDisk(own, peers));
        reportedGroup = ClusterView.reportedGroup(peers);
        ClusterStatus before = status;
        ClusterStatus now =
                view.update(group(), replicator.checkpointIndex(), own, peers, clock.nanoTime());
        status = now;
        alarms = view.alarms();
        replicas =
                new ReplicaSet(
                        replicas.all(),
                        now.members().stream()
                                .filter(it -> it.inSync() || it.id() == nodeId)
                                .map(NodeStatus::id)
                                .toList());
        if (now.active() != before.active() && now.active() >= 0 && now.active() != nodeId) {
            LOG.info(
                    "Node {} is passive; node {} is active in term {}",
                    nodeId,
                    now.active(),
                    now.term());
        }
        now.warnings().stream()
                .filter(
                        it ->
                                it.endsWith(ClusterView.MUST_BE_EQUAL)
                                        && !before.warnings().contains(it))
                .forEach(it -> LOG.warn("The configuration of {}", it));
        if (replicator.role() == Role.ACTIVE) {
            registry.update(nodeId, own);
            peers.forEach(this::register);
        }
        if (own.damage() != null) {
            repairIfSpare();
        }
    }

    /**
     * Leaves the group to repair damage while the other nodes are a majority. Nodes wait for
     * different times, so that two do not leave at once. An active node that has damage like all
     * others gives way as soon as one of them is repaired.
     */
    private void repairIfSpare() {
        List<Integer> inSync = replicas.inSync();
        List<PeerStatus> others =
                peers().stream().filter(it -> inSync.contains(it.nodeId())).toList();
        spareChecks = others.size() > size() / 2 ? spareChecks + 1 : 0;
        if (spareChecks <= CHECKS_PER_REPAIR_TURN * (1 + replicas.all().indexOf(nodeId))) {
            return;
        }
        if (replicator.role() == Role.ACTIVE) {
            yieldIfDamaged();
        } else {
            replicator.repair();
        }
    }

    private void register(PeerStatus peer) {
        NodeReport report = peer.report();
        if (peer.reachable() && report != null) {
            registry.update(peer.nodeId(), report);
        }
    }

    /**
     * Makes sure that this node is not the group's leader, after its replication has ended. Closing
     * the logs may hang on a broken disk, and the heartbeats must not continue meanwhile.
     */
    public void resign() throws IOException {
        replicator.handOver();
        if (replicator.status().leader() == nodeId) {
            replicator.close();
        }
    }

    /** Leaves the group. A leader first commits what it has sequenced, and then hands over. */
    @Override
    public void close() throws IOException {
        long deadline = clock.nanoTime() + LAST_COMMITS_NANOS;
        while (!replicator.isIdle() && deadline - clock.nanoTime() > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
        if (watching != null) {
            watching.close();
        }
        registry.close();
        if (sources != null) {
            sources.disconnect();
        }
        try (Members _ = members) {
            replicator.close();
        }
    }
}
