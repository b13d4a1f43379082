// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.group.LogLostException;
import io.mortise.kernel.cluster.member.DirectoryContents;
import io.mortise.kernel.cluster.member.DirectoryContents.Owner;
import io.mortise.kernel.cluster.member.KnownMembers;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerCall;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.cluster.ratis.GroupMembers;
import io.mortise.kernel.cluster.ratis.RatisGroupLog;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.ReplicationOptions;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.broker.NodeResources;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This node as a member of its cluster, from the opening of its logs until it leaves the group. One
 * thread calls {@link #connect}, {@link #join} and {@link #close}; the queries are thread-safe.
 */
public final class ClusterNode implements AutoCloseable {
    /** The direct memory that Ratis' log and transport need. */
    public static final long DIRECT_BYTES = 48 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    private static final long FIRST_REPORTS_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LAST_COMMITS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterConfig config;
    private final int nodeId;
    private final @Nullable ClusterKey key;
    private final DiskFileLayer files;
    private final Clock clock;
    private final Scheduler scheduler;

    private final Replicator replicator;
    private final NodeRegistry registry;
    private final BrokerLeases brokers;
    private final JournalGroups groups;
    private final CurrentStatus current;
    private final ReplicaMonitor monitor;
    private final KnownMembers known;
    private final ReplicaFaults faults;
    private final boolean ofSingleNode;
    private final Registration followingRoster;
    private final AdminForwarding forwarding = new AdminForwarding();
    private volatile boolean hasSeenLeader;
    private volatile @Nullable NodeResources resources;
    private volatile @Nullable Members members;
    private volatile GroupStatus reportedGroup = GroupStatus.UNKNOWN;
    private volatile @Nullable ClusterController controller;

    private volatile @Nullable SiteSwitches switches;

    /** The roster in the metadata, or null. */
    private volatile @Nullable Roster storedRoster;

    /** Why this directory must not vote again, or null. */
    private volatile @Nullable String lostLog;

    private @Nullable PeerSources sources;
    private @Nullable Registration watching;

    /**
     * Reads this node's checkpoint and metadata. May block.
     *
     * @param data the data directory, locked by this process
     * @param ofSingleNode true if the data is still a single node's, so that its logs stay closed
     * @param metadata this node's local metadata log, not yet started
     * @param faults the faults that this process has found, also in earlier openings
     */
    public ClusterNode(
            ClusterConfig config,
            int nodeId,
            @Nullable ClusterKey key,
            DiskFileLayer data,
            boolean ofSingleNode,
            LocalMetadataLog metadata,
            ReplicaFaults faults,
            Clock clock,
            Scheduler scheduler,
            RandomGenerator random,
            Metrics meters,
            Replicator.Listener listener)
            throws IOException {
        this.config = config;
        this.nodeId = nodeId;
        this.key = key;
        this.faults = faults;
        this.ofSingleNode = ofSingleNode;
        if (faults.takeIdentityRequest()) {
            ClusterFolder.setAside(data);
        }
        this.files = data.below(ClusterFolder.NAME);
        data.forceDirectory("");
        this.known = KnownMembers.open(config.peers(), nodeId, config.standby(), files, random);
        if (ofSingleNode) {
            faults.requestCopy();
        }
        this.clock = clock;
        this.scheduler = scheduler;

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
        this.monitor = new ReplicaMonitor(config, known, replicator, faults);
        replicator.onDamage(this::yieldIfDamaged);
        this.registry = new NodeRegistry(replicator.metadata());
        this.brokers = new BrokerLeases(replicator.metadata());
        this.groups = new JournalGroups(replicator.metadata());
        this.followingRoster =
                ClusterDefinitions.onRoster(replicator.metadata(), this::rosterStored);
        this.current = new CurrentStatus(nodeId, known, replicator, meters);
    }

    private void rosterStored(Roster roster) {
        storedRoster = roster;
        if (roster.siteSwitch() != null && roster.siteSwitch().sealed()) {
            replicator.seal();
        }
        known.learn(roster);
    }

    /** Returns true if the data must be converted before this node can {@link #join}. */
    public boolean hasSingleNodeData() {
        return ofSingleNode;
    }

    /** See {@link ClusterKey#fingerprints}. */
    public List<String> keyFingerprints() {
        return key == null ? List.of() : key.fingerprints();
    }

    public BrokerLeases brokers() {
        return brokers;
    }

    public JournalGroups groups() {
        return groups;
    }

    public KnownMembers members() {
        return known;
    }

    public int nodeId() {
        return nodeId;
    }

    /** Sets the figures that this node reports to the others. Thread-safe. */
    public void reportResources(NodeResources measured) {
        resources = measured;
    }

    public Replicator replicator() {
        return replicator;
    }

    /** Returns the number of nodes, each of which stores every partition. */
    public int size() {
        return known.roster().members().size();
    }

    /** Returns this node's view of the cluster, which is at most a fraction of a second old. */
    public ClusterStatus status() {
        return current.status();
    }

    /** See {@link Members#awaitsFounder}. */
    public boolean awaitsFounder() {
        Members connected = members;
        return connected != null && connected.awaitsFounder();
    }

    /**
     * Has the elected node raise the feature level as far as all nodes support it. Blocks.
     *
     * @throws RefusedException if the level stays below the minimum
     */
    public void raiseFeatureLevel() {
        ClusterController active = controller();
        long deadline = clock.nanoTime() + FIRST_REPORTS_NANOS;
        active.raiseFeatureLevel().toCompletableFuture().join();
        while (!active.hasMinimumLevel()) {
            if (clock.nanoTime() - deadline > 0) {
                throw new RefusedException(
                        Reason.NOT_READY,
                        "a majority of the members must first report release "
                                + FeatureLevel.MINIMUM_RELEASE
                                + " or later");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            active.raiseFeatureLevel().toCompletableFuture().join();
        }
    }

    /** Has the active node begin to remove a member; see {@link ClusterController#remove}. */
    public void remove(int memberId) {
        controller().remove(memberId, this::status);
    }

    ClusterController controller() {
        return Objects.requireNonNull(controller);
    }

    /** Call it after {@link #connect}. */
    public SiteSwitches switches() {
        return Objects.requireNonNull(switches);
    }

    /** See {@link Members#removal}. Call it after {@link #connect}. */
    public CompletionStage<Refusal> removal() {
        return Objects.requireNonNull(members).removal();
    }

    /** Returns the nodes that store the partitions, as the active node sees them. */
    public ReplicaSet replicas() {
        return current.replicas();
    }

    /** Returns the cluster's conditions that an operator must correct, as this node sees them. */
    public List<Alarm> alarms() {
        return current.alarms();
    }

    /**
     * Has another node, which is the active one, handle a request of the command line. Blocks.
     *
     * @throws io.mortise.spi.RefusedException if that node does not answer
     */
    public Response forward(int active, Request request) {
        Member peer = known.roster().find(active);
        if (peer == null) {
            throw new RefusedException(Reason.NOT_LEADER, "the active node has changed. Try again");
        }
        return forwarding.forward(
                link(),
                new Peer(active, peer.host(), peer.port()),
                request,
                () -> group().leader() == active);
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

    public PeerInventories inventories() {
        return new PeerInventories(this, registry);
    }

    List<PeerStatus> otherVoters() {
        return peers().stream().filter(it -> known.roster().hasVoter(it.nodeId())).toList();
    }

    /** Returns the status of the other members. */
    public List<PeerStatus> peers() {
        Members connected = members;
        return connected == null ? List.of() : connected.peers();
    }

    /** Returns the status of the other members and standbys. */
    public List<PeerStatus> peersAndStandbys() {
        Members connected = members;
        return connected == null
                ? List.of()
                : Stream.concat(connected.peers().stream(), connected.standbys().stream()).toList();
    }

    /**
     * Opens the peer link.
     *
     * @return a stage that completes once this node has founded the cluster or has been admitted
     */
    public CompletionStage<Void> connect(LogHost logs, NodeDescription self) {
        Members opened =
                Members.open(
                        config.peers(),
                        known,
                        key,
                        new Members.LocalNode(
                                () -> report(logs, self),
                                this::contents,
                                FeatureLevel.LATEST.number()),
                        scheduler,
                        clock);
        members = opened;
        switches = new SiteSwitches(this, opened, clock);
        switches.serve(scheduler::execute, self.ready());
        opened.demotion().thenRun(() -> reopenAsNewNode("it becomes a standby of the other site"));
        String unreachable = opened.link().loopbackWarning();
        if (unreachable != null) {
            LOG.warn("Node {} may be unreachable: {}", nodeId, unreachable);
        }
        opened.link()
                .serve(PeerCall.raw(FrameKind.COPY), scheduler::execute, replicator::serveCopy);
        opened.link()
                .serve(
                        StorageProtocol.CALL,
                        scheduler::execute,
                        request -> StorageProtocol.respond(replicator.metadata(), logs, request));
        opened.link().holdConnections(self.ready(), () -> replicator.role() == Role.ACTIVE);
        watch(logs, self);
        watching = scheduler.repeat(() -> watch(logs, self), ReplicaMonitor.CHECK_NANOS);
        return opened.entered();
    }

    private DirectoryContents contents() {
        MetadataImage image = replicator.metadata().image();
        Roster stored = storedRoster;
        Owner owner = image.version() == 0 ? Owner.NOBODY : Owner.MEMBER;
        return new DirectoryContents(
                ofSingleNode ? Owner.SINGLE_NODE : owner,
                image.clusterId(),
                stored == null ? null : stored.group(),
                image.featureLevel().number());
    }

    /**
     * Joins the Raft group as a passive node, or first copies what this node lacks. Call it when
     * all logs have been opened.
     *
     * @return true if the node has joined
     * @throws IOException if a log cannot be opened, or Ratis cannot start
     */
    public boolean join() throws IOException {
        var log =
                new RatisGroupLog(
                        files,
                        files.root(),
                        new GroupMembers(
                                known.founders(), known.self(), () -> known.roster().nodes()),
                        key,
                        config.electionTimeoutMillis(),
                        config.maxRaftLogBytes(),
                        clock,
                        scheduler);
        if (replicator.isCopying()) {
            LOG.info("Node {} copies what it lacks from the other nodes", nodeId);
            sources = new PeerSources(Objects.requireNonNull(members), this::isPromotable);
            replicator.copy(sources, log);
            return false;
        }
        controller = new ClusterController(Objects.requireNonNull(members), replicator, log, clock);
        try {
            replicator.start(log);
        } catch (LogLostException lost) {
            LOG.warn(
                    "Node {} cannot vote, because {}. It returns as a new member once another node"
                            + " is active",
                    nodeId,
                    lost.getMessage());
            lostLog = lost.getMessage();
            return false;
        }
        return replicator.role() != Role.ENDED;
    }

    /**
     * Returns the status of the group. A node that copies or joins is not in it, and knows the
     * leader from the other nodes' reports.
     */
    public GroupStatus group() {
        boolean outside =
                replicator.isCopying()
                        || lostLog != null
                        || !known.hasEntered()
                        || (known.self().membership().isJoining()
                                && replicator.role() != Role.ACTIVE);
        return outside ? reportedGroup : replicator.status();
    }

    private boolean isPromotable() {
        StandbyStatus own = status().standby(nodeId);
        return own != null && own.obstacle() == null;
    }

    private void reopenAsNewNode(String why) {
        faults.requestNewIdentity();
        replicator.failed(why);
    }

    private void yieldIfDamaged() {
        monitor.yieldIfDamaged(otherVoters());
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
        GroupStatus group = replicator.status();
        if (group.leader() >= 0) {
            hasSeenLeader = true;
        }
        String lost = lostLog;
        NodeInventory inventory = self.inventory().get();
        NodeRole role =
                switch (replicator.role()) {
                    case OPENING, ENDED -> NodeRole.OPENING;
                    case COPYING -> NodeRole.COPYING;
                    case PASSIVE -> lost == null ? NodeRole.PASSIVE : NodeRole.OPENING;
                    case ACTIVE -> NodeRole.ACTIVE;
                };
        return new NodeReport(
                self.version(),
                role,
                hasSeenLeader ? group.term() : 0,
                replicator.appliedIndex(),
                resources,
                logs.fullDisks().stream().findFirst().orElse(null),
                replicator.damage(),
                replicator.copyProgress(),
                lost == null ? self.lastFailure() : lost + ". It waits for an active node",
                logs.engines().keySet(),
                self.endpoints(),
                self.settings().get(),
                self.ready().getAsBoolean(),
                FeatureLevel.LATEST.number(),
                inventory.plugins().stream()
                        .map(NodeInventory.Plugin::id)
                        .collect(Collectors.toSet()),
                monitor.health(logs),
                inventory,
                self.standby().get(),
                replicator.confirmedIndex(),
                known.isStandby() ? self.ofStandby().get() : null);
    }

    private void watch(LogHost logs, NodeDescription self) {
        long askedMillis = clock.wallMillis();
        NodeReport own = report(logs, self);
        List<PeerStatus> peers = peers();
        List<PeerStatus> others = peersAndStandbys();

        reportedGroup = ClusterView.reportedGroup(peers);
        if (lostLog != null && reportedGroup.leader() >= 0 && replicator.role() != Role.ENDED) {
            reopenAsNewNode(lostLog);
        }
        String loopback = link().loopbackWarning();
        ClusterStatus now =
                current.update(
                        group(),
                        new PeerStatus(nodeId, true, own, askedMillis, 0, null),
                        others,
                        loopback != null ? loopback : Objects.requireNonNull(members).waitingFor(),
                        clock.nanoTime());
        if (replicator.role() == Role.ACTIVE) {
            controller().check(now, own);
            replicator.preferSuccessors(now.warmNodes());
            registry.update(nodeId, own);
            peers.forEach(this::register);
        }
        monitor.check(logs, own, otherVoters(), replicas().inSync());
        switches().check(storedRoster);
        for (PeerStatus peer : others) {
            link().relayed().observe(peer.nodeId(), peer.reachable(), ReplicaMonitor.CHECK_NANOS);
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
        followingRoster.close();
        if (sources != null) {
            sources.disconnect();
        }
        try (Members _ = members) {
            replicator.close();
        }
    }
}
