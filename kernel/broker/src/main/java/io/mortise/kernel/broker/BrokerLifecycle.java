// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.cluster.AdminForwarding;
import io.mortise.kernel.cluster.ClusterBundlePeers;
import io.mortise.kernel.cluster.ClusterDefinitions;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.NodeDescription;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectoryIdentity;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.metadata.ratis.MetadataCarriers;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.partition.LeadershipListener;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.plugin.ConfiguredNames;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.EngineCatalog;
import io.mortise.kernel.topic.TopicLogs;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Starts the kernel's components and the plugins in order. Each step pushes its close action on a
 * stack, so a failed start and a clean stop use the same shutdown path.
 *
 * <p>The constructor opens what every node runs: the metadata, the storage engines and the logs.
 * {@link #activate} adds what serves clients. One thread at a time opens and closes.
 */
final class BrokerLifecycle implements OpenNode {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final BrokerOptions options;
    private final CurrentConfig config;
    private final Closings closings = new Closings();
    private final Clock clock;
    private final RandomGenerator random = SystemRandom.secure();
    private final RunningProtocols protocols = new RunningProtocols();
    private final VirtualThreadScheduler scheduler;
    private final BrokerMetrics metrics;
    private final BrokerMemory memory;
    private final DiskFileLayer files;
    private final DataDirectory directory;
    private final @Nullable ClusterNode cluster;
    private final Metadata metadata;
    private final Listeners listeners;
    private final PluginHost plugins;
    private final Readiness readiness;
    private final LogDisks disks;
    private final RemoteStorage remote;
    private final TopicLogs logs;
    private final PluginEnvironment environment;
    private final NodeServices node;
    private volatile @Nullable BrokerTopics topics;
    private volatile @Nullable ActiveServices active;

    /** Null on a single node. */
    private volatile @Nullable MemberRelay relay;

    /** Null on a single node. */
    private volatile @Nullable PassiveServices passive;

    /**
     * Connects one opening of a cluster's member to its supervisor.
     *
     * @param roles is notified of the member's role
     * @param faults is shared by all openings
     */
    record Supervision(Replicator.Listener roles, ReplicaFaults faults) {}

    /** Starts a single node. */
    static BrokerLifecycle startSingleNode(BrokerOptions options)
            throws IOException, InterruptedException {
        var lifecycle = new BrokerLifecycle(options, null);
        try {
            lifecycle.requireNoRecovery();
            lifecycle.activate();
            return lifecycle;
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            lifecycle.close();
            throw failed;
        }
    }

    /**
     * Opens a node without serving clients.
     *
     * @param supervision null for a single node
     */
    BrokerLifecycle(BrokerOptions options, @Nullable Supervision supervision)
            throws IOException, InterruptedException {
        this.options = options;
        this.clock = options.clock();
        this.config = new CurrentConfig(options);
        options.checkUsersFile(options.users());
        ClusterKey key = options.clusterKey();
        try {
            this.files = new DiskFileLayer(options.data());
            this.directory = openDirectory(supervision != null);
            this.scheduler = NodeParts.scheduler(closings);
            this.metrics = NodeParts.metrics(closings);
            this.memory = closings.add(openMemory(), BrokerMemory::close);
            this.cluster = supervision == null ? null : openCluster(key, supervision);
            this.metadata = openMetadata();
            this.environment = new PluginEnvironment(clock, scheduler, random, metrics, metadata);
            this.listeners =
                    NodeParts.listeners(
                            options,
                            config,
                            environment,
                            () -> supervision != null && active == null,
                            closings);
            this.plugins =
                    NodeParts.plugins(options, config, environment, files, listeners, closings);
            if (cluster != null) {
                plugins.shareWith(new ClusterBundlePeers(cluster));
            }
            ConfiguredNames.check(options.config(), plugins.descriptors()).forEach(LOG::warn);
            requireStorage();
            this.readiness = new Readiness(plugins);
            this.disks = options.logDisks(files);
            this.logs = openLogs();
            this.remote =
                    new RemoteStorage(
                            environment, plugins, files, options.config().remoteStorage());
            closings.push(remote.open(logs.logs()));
            requireStateIndex();
            BrokerTopics opened = openTopics();
            opened.allowTieringUnless(remote::obstacle);
            if (cluster != null) {
                closings.push(cluster); // leaves the group before the logs are closed
            } else {
                requireStateEngine(opened);
            }
            this.node =
                    new NodeServices(
                            options,
                            config,
                            environment,
                            files,
                            directory,
                            memory,
                            listeners,
                            plugins,
                            protocols,
                            readiness,
                            disks,
                            logs.logs(),
                            remote,
                            opened,
                            this::topicName,
                            openAlarms().transactions(),
                            cluster);
            closings.add(new Monitoring(environment), Monitoring::close)
                    .health(this::acceptsClients, plugins)
                    .disks(logs.logs(), disks);
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            close();
            throw failed;
        }
    }

    /**
     * Opens the peer link, the relay and the administration of a cluster's member.
     *
     * @param lastFailure why the node was reopened, or null at the first opening
     * @return a stage that completes when this node can {@link #join} its cluster
     */
    CompletionStage<Void> connect(@Nullable String lastFailure) throws IOException {
        requireNoRecovery();
        CompletionStage<Void> entered = member().connect(logs.logs(), describe(lastFailure));
        ClusterBundlePeers.serve(member().link(), bundles(), scheduler::execute);
        relay =
                closings.add(
                        new MemberRelay(
                                member(),
                                options.config(),
                                listeners,
                                metadata,
                                scheduler,
                                this::isReady),
                        MemberRelay::close);
        passive = new PassiveServices(node, member(), relay, closings);
        return entered.runAfterBoth(logsOpened(), () -> {});
    }

    /** Returns a future that completes when every log has been opened or has failed to open. */
    CompletableFuture<Void> logsOpened() {
        return CompletableFuture.allOf(
                node.topics().all().stream()
                        .map(BrokerTopic::opened)
                        .toArray(CompletableFuture<?>[]::new));
    }

    private void requireNoRecovery() throws IOException {
        if (files.exists(DataDirectory.RECOVERING)) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the recovery of "
                            + files.root()
                            + " has not finished; run 'mortise cluster recover --force' again");
        }
    }

    NodeServices node() {
        return node;
    }

    MemberBundles bundles() {
        return Objects.requireNonNull(plugins.member());
    }

    private NodeDescription describe(@Nullable String lastFailure) {
        List<Endpoint> endpoints =
                new ConfiguredListeners(options, options.config()).plannedEndpoints();
        var shared =
                closings.add(
                        new SharedSettings(node, member().keyFingerprints()),
                        SharedSettings::close);
        return new NodeDescription(
                version(),
                shared::inventory,
                endpoints,
                shared::digests,
                lastFailure,
                readiness::ready);
    }

    /** Returns the state that {@code /health/ready} reports, in any role. */
    private boolean acceptsClients() {
        PassiveServices member = passive;
        return readiness.ready() || (member != null && member.isReady());
    }

    /** See {@link ClusterNode#join}. */
    boolean join() throws IOException {
        if (!member().join()) {
            return false;
        }
        // Loading the protocols' classes would take a large part of a failover.
        Replicator replicator = member().replicator();
        scheduler.execute(
                () ->
                        plugins.preload(
                                PluginKind.PROTOCOL,
                                () -> replicator.role() == Replicator.Role.PASSIVE));
        return true;
    }

    ClusterNode member() {
        return Objects.requireNonNull(cluster);
    }

    /** Starts serving clients. If this fails, the caller must close the node. */
    void activate() throws IOException, InterruptedException {
        if (cluster != null) {
            cluster.raiseFeatureLevel().toCompletableFuture().join();
            Objects.requireNonNull(relay).activate();
            logs.logs().promote();
            Objects.requireNonNull(passive).activate();
            plugins.refreshDesiredStates();
            plugins.start(RemoteStorage.PLUGINS);
            // Without a lease no request can be answered, so waiting for it delays no other client.
            listeners.fenceInput(cluster.replicator()::awaitLease);
        }
        var services = new ActiveServices(node, passive, closings);
        active = services;
        services.start();
        if (cluster != null) {
            AdminForwarding.serve(cluster.link(), administration());
        }
    }

    /**
     * Closes a cluster's member that has lost its leadership or cannot follow. The cluster may
     * still commit pending appends, so clients are disconnected before those fail: a refusal would
     * tell them that their message was not stored.
     */
    void abandon() {
        readiness.stopping();
        Objects.requireNonNull(relay).close();
        listeners.disconnectAll();
        plugins.skipDraining();
        try {
            member().resign();
        } catch (IOException | RuntimeException failed) {
            LOG.error("Failed to give up the leadership; continuing to close the node", failed);
        }
        logs.logs().abandon(new Refusal(Reason.NOT_LEADER, "this node is not the leader any more"));
        close();
    }

    @Override
    public NodeBroker broker() {
        return started(started(active).broker());
    }

    @Override
    public Administration administration() {
        return started(started(active).administration());
    }

    @Override
    public ConsoleAccess console() {
        return started(started(active).console());
    }

    @Override
    public boolean isReady() {
        return readiness.pendingSteps().isEmpty();
    }

    /** Describes the plugins and the recovery that have failed on this active node. */
    List<String> failedServices() {
        List<String> failures = new ArrayList<>(readiness.failedServices());
        bundles().problems().keySet().forEach(id -> failures.add("it lacks plugin '" + id + "'"));
        return failures;
    }

    private static <C> C started(@Nullable C component) {
        if (component == null) {
            throw new IllegalStateException("this node is not the active node of its cluster");
        }
        return component;
    }

    @Override
    public PluginHost plugins() {
        return plugins;
    }

    @Override
    public Listeners listeners() {
        return listeners;
    }

    /** Waits until every protocol that has not failed is ready. Returns false on timeout. */
    boolean awaitReady(long nanos) throws InterruptedException {
        var ready = new CountDownLatch(1);
        try (var looking = scheduler.repeat(() -> look(ready), POLL_NANOS)) {
            look(ready);
            LOG.trace("Polling for readiness: {}", looking);
            boolean serves = ready.await(nanos, TimeUnit.NANOSECONDS);
            if (!serves) {
                LOG.warn("Not ready yet: {}", readiness.pendingSteps());
            }
            return serves;
        }
    }

    private void look(CountDownLatch ready) {
        if (isReady()) {
            ready.countDown();
        }
    }

    /**
     * Closes the components in reverse order: the listeners first, the data directory's lock last.
     */
    @Override
    public void close() {
        closings.close();
    }

    private DataDirectory openDirectory(boolean member) throws IOException {
        PendingMigration.detect(files);
        int nodeId = options.config().nodeId();
        String clusterId = options.config().metadata().clusterId();
        String where = files.root().toString();
        return closings.add(
                member
                        ? DataDirectory.openAsMember(files, where, nodeId, random)
                        : DataDirectory.open(files, where, nodeId, clusterId, random),
                DataDirectory::close);
    }

    private ClusterNode openCluster(@Nullable ClusterKey key, Supervision supervision)
            throws IOException {
        return new ClusterNode(
                Objects.requireNonNull(options.config().cluster()),
                directory.nodeId(),
                key,
                files,
                !DataDirectory.isOfMember(files, files.root().toString()),
                MetadataCarriers.local(files),
                supervision.faults(),
                clock,
                scheduler,
                random,
                metrics.kernel(),
                supervision.roles());
    }

    private Metadata openMetadata() throws IOException {
        Metadata open = cluster == null ? openOwnMetadata() : cluster.replicator().metadata();
        closings.push(open);
        open.meter(metrics.kernel());
        open.onChange(
                (before, after, _) -> {
                    if (before.featureLevel() != after.featureLevel()) {
                        scheduler.execute(() -> raiseFormatVersion(after.featureLevel()));
                    }
                });
        return open;
    }

    private void raiseFormatVersion(FeatureLevel level) {
        try {
            directory.raiseFormatVersion(level.formatVersion(), files.root().toString());
        } catch (IOException failed) {
            // Earlier releases refuse the level in the metadata, too.
            LOG.warn("Cannot raise the format version; the next start tries again", failed);
        }
    }

    private Metadata openOwnMetadata() throws IOException {
        MetadataLog log =
                MetadataCarriers.choose(
                        options.config().metadata(),
                        files,
                        directory.clusterId(),
                        directory.nodeId(),
                        scheduler,
                        random,
                        clock);
        return Metadata.open(log, scheduler, random);
    }

    /**
     * Refuses to start without a storage plugin, because every topic and session would fail with an
     * obscure error.
     */
    private void requireStorage() {
        if (plugins.descriptors().stream().noneMatch(it -> it.kind() == PluginKind.STORAGE)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    options.bundles() == null
                            ? "there is no storage plugin on the class path, or none among those"
                                    + " asked for: add the artifact"
                                    + " io.mortise:mortise-storage-segment, or"
                                    + " mortise-storage-memory for a broker without persistence"
                            : "the directory of plugins "
                                    + options.bundles()
                                    + " holds no storage plugin, and none was installed: name"
                                    + " another with --plugins");
        }
    }

    /**
     * Refuses to start if the storage plugin of the queues or sessions has failed, because the
     * broker would wait for their recovery for ever. A plugin that an operator installed is exempt,
     * since only a running broker can replace it.
     */
    private void requireStateEngine(BrokerTopics opened) {
        String key = "storage.engine";
        String ofNewTopics =
                options.config().topics().defaults().getOrDefault(key, TopicPolicy.builtIn(key));
        for (String name : List.of(TopicNames.QUEUES, TopicNames.SESSIONS)) {
            Topic topic = opened.find(TenantId.DEFAULT, name);
            String id = "storage-" + (topic == null ? ofNewTopics : topic.config(key));
            for (PluginStatus plugin : plugins.list()) {
                if (plugin.id().equals(id)
                        && plugin.shipped()
                        && plugin.state() == PluginState.FAILED) {
                    throw new RefusedException(
                            Reason.STORAGE_UNAVAILABLE,
                            "queues and sessions need the plugin '%s', which has failed; correct the cause in the log above, and start the broker again"
                                    .formatted(id));
                }
            }
        }
    }

    /** Checks {@code state.index} now, because a member opens it only when it is elected. */
    private void requireStateIndex() {
        try {
            if (!options.stateIndex().isEmpty()) {
                logs.logs().requireSpaces(options.stateIndex());
            }
        } catch (RefusedException refused) {
            throw options.invalidStateIndex(refused.refusal().message());
        }
    }

    private BrokerMemory openMemory() {
        long ratisBytes = options.config().cluster() == null ? 0 : ClusterNode.DIRECT_BYTES;
        long transitBytes =
                BrokerMemory.transitBytes(options.config().logs().ringBytes() + ratisBytes);
        return new BrokerMemory(options.heap(), transitBytes, clock, scheduler, metrics.kernel());
    }

    private TopicLogs openLogs() throws IOException, InterruptedException {
        Path blocked = files.findUnwritableFolder("partitions");
        if (blocked != null) { // The logs would be retried for ever.
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    blocked
                            + " is not a writable folder; make the data directory writable for the"
                            + " broker's user");
        }
        DiskFileLayer states = files.below("partitions");
        var identity = new LogDirectoryIdentity(directory.clusterId(), directory.nodeId());
        Directories directories =
                Directories.open(disks.primary(), disks.others(), states, identity, random);
        var opened = new TopicLogs(leadership -> newLogHost(states, directories, leadership));
        closings.push(opened.logs());
        // Queues protect their messages from retention only after they are recovered.
        opened.logs().retainOnlyWhen(readiness::areSessionsReplayed);
        plugins.register(
                new StorageActivator(
                        environment, opened.logs(), disks, this::topicName, options.stateIndex()));
        plugins.start(EnumSet.of(PluginKind.STORAGE));
        return opened;
    }

    private LogHost newLogHost(
            DiskFileLayer states, Directories directories, LeadershipListener leadership) {
        Consumer<EngineWriter> threads =
                writer -> DedicatedThreads.start("mortise-writer-" + writer.name(), writer);
        return new LogHost(
                options.partitions(),
                clock,
                scheduler,
                states,
                directories,
                metrics.kernel(),
                threads,
                leadership,
                cluster == null ? null : cluster.replicator().replicas());
    }

    private @Nullable ConnectorRuntime connectors() {
        ActiveServices services = active;
        return services == null ? null : services.connectors();
    }

    private Alarms openAlarms() {
        Duration oldTransaction =
                Duration.ofSeconds(options.config().monitoring().oldTransactionSeconds());
        var alarms =
                new Alarms(
                        environment,
                        logs.logs(),
                        plugins,
                        protocols,
                        memory,
                        this::topicName,
                        oldTransaction,
                        cluster == null ? List::of : cluster::alarms,
                        remote.monitor(),
                        this::connectors);
        readiness.alarms(closings.add(alarms, Alarms::close)::active);
        return alarms;
    }

    private String topicName(TopicId id) {
        BrokerTopics known = topics;
        BrokerTopic topic = known == null ? null : known.find(id);
        return topic == null ? id.toString() : topic.name();
    }

    private BrokerTopics openTopics() {
        try {
            options.config().topics().checkDefaultEngine(logs.engines());
        } catch (RefusedException unusable) {
            LOG.warn(
                    "Topics cannot be created with topics.defaults: {}",
                    unusable.refusal().message());
        }
        EngineCatalog engines =
                cluster == null
                        ? new LocalEngines(logs, plugins)
                        : () -> member().sharedEngines(logs.engines());
        var opened =
                new BrokerTopics(
                        metadata,
                        cluster == null
                                ? options.config().topics()
                                : ClusterDefinitions.topics(
                                        metadata.image(), options.config().topics()),
                        engines,
                        logs,
                        directory.nodeId(),
                        () -> cluster == null ? 1 : Math.max(2, cluster.size()),
                        random);
        topics = opened;
        if (cluster != null) {
            closings.push(ClusterDefinitions.onTopics(metadata, opened::usePolicy));
        }
        return closings.add(opened, BrokerTopics::close);
    }

    /** The storage engines of a node that is not a member of a cluster. */
    private record LocalEngines(TopicLogs logs, PluginHost plugins) implements EngineCatalog {
        @Override
        public Map<String, Set<Durability>> engines() {
            return logs.engines();
        }

        @Override
        public boolean isComplete() {
            return plugins.list().stream()
                    .filter(plugin -> plugin.kind() == PluginKind.STORAGE)
                    .allMatch(plugin -> plugin.state() == PluginState.ACTIVE);
        }
    }

    static String version() {
        String version = BrokerLifecycle.class.getPackage().getImplementationVersion();
        return version == null ? "unreleased" : version;
    }
}
