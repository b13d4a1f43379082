// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.BrokerLifecycle;
import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.BrokerSessionMetadata;
import io.mortise.kernel.broker.ConfiguredListeners;
import io.mortise.kernel.broker.ConsoleAccess;
import io.mortise.kernel.broker.Monitoring;
import io.mortise.kernel.broker.NodeParts;
import io.mortise.kernel.broker.NodeRuntime;
import io.mortise.kernel.broker.OpenNode;
import io.mortise.kernel.broker.Readiness;
import io.mortise.kernel.broker.SchemaActivator;
import io.mortise.kernel.broker.TracerActivator;
import io.mortise.kernel.client.RemoteClients;
import io.mortise.kernel.client.RemoteSupervision;
import io.mortise.kernel.cluster.ActiveNodeLink;
import io.mortise.kernel.cluster.BrokerHello;
import io.mortise.kernel.cluster.BrokerLeases;
import io.mortise.kernel.cluster.BrokerNodeBundles;
import io.mortise.kernel.cluster.BrokerNodeTrials;
import io.mortise.kernel.cluster.BrokerNodeTrials.FailedPlugin;
import io.mortise.kernel.cluster.BrokerNodeTrials.FailedPlugins;
import io.mortise.kernel.cluster.ClusterDefinitions;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.ConnectorsRole;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.ConnectionRelay;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLimits;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.mirror.Mirrors;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginDescriptor;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.quota.QuotaReporter;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.Tenants;
import io.mortise.kernel.session.BorrowedSessions;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Uplink;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.PartitionHost;
import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts and stops a broker node, which has no logs and is in no Raft group. It serves clients once
 * it has the metadata and the cluster's authenticators, and is not reopened at a failover.
 */
final class BrokerNodeLifecycle implements OpenNode, ActiveNodeLink.Client {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNodeLifecycle.class);
    private static final long FOLLOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_CACHE_BYTES = 128 << 20;
    private static final Set<PluginKind> PROTOCOLS = Set.of(PluginKind.PROTOCOL);
    private static final Set<PluginKind> CONNECTORS = Set.of(PluginKind.CONNECTOR);

    private final Closings closings = new Closings();
    private final ConnectorsRole connectorsRole;
    private final NodeCore core;
    private final Scheduler scheduler;
    private final ActiveNodeLink link;
    private final Listeners listeners;
    private final PluginHost plugins;
    private final Readiness readiness;
    private final Mirrors mirrors;
    private final TenantQuotas quotas;
    private final BorrowedSessions sessions;
    private final RemoteSupervision supervision;
    private final ConnectionRelay relay;
    private final StatelessBroker broker;
    private final StatelessActivator protocols;
    private final ConsoleAccess console;
    private final PassiveAdminActivator admins;

    /** Why the plugins differ from the cluster's in a way that keeps this node unready, or null. */
    private volatile @Nullable String obstacle;

    /** The health at the last check, for the event loop. */
    private volatile boolean ready;

    private volatile boolean stopping;
    private volatile @Nullable NodeStream lastStream;
    private long relayTerm = -1;

    /** Changed under this object's lock. */
    private volatile boolean serving;

    /** Opens the node. Does not wait for the cluster. */
    BrokerNodeLifecycle(BrokerOptions options, ClusterConfig cluster)
            throws IOException, InterruptedException {
        this.connectorsRole = cluster.connectors();
        BrokerConfig settings = options.config();
        Clock clock = options.clock();

        try {
            new ConfiguredListeners(options, settings).check();
            var files = new DiskFileLayer(options.data());
            closings.push(DataDirectory.lockForBrokerNode(files, files.root().toString()));
            NodeRuntime runtime = NodeRuntime.open(options, files, 0, closings);
            this.scheduler = runtime.scheduler();
            BrokerMetrics metrics = runtime.metrics();
            BrokerMemory memory = runtime.memory();
            RandomGenerator random = runtime.random();
            var hello =
                    new BrokerHello(
                            "",
                            false,
                            BrokerLifecycle.version(),
                            FeatureLevel.LATEST.number(),
                            settings.anonymous());
            this.link =
                    closings.add(
                            new ActiveNodeLink(
                                    cluster.peers(),
                                    ConfiguredKey.load(options),
                                    hello,
                                    scheduler,
                                    random),
                            ActiveNodeLink::close);
            Metadata metadata = link.metadata();
            Uplink uplink = link.uplink();
            // Only the active node knows how many partitions its heap holds.
            metadata.limitBy(
                    new MetadataLimits(
                            MemoryBudget.UNLIMITED, Long.MAX_VALUE, Tenants::maxPartitions));
            this.core = NodeParts.core(runtime, metadata, () -> true);
            PluginEnvironment environment = core.environment();
            this.quotas = NodeParts.quotas(core);
            this.listeners = core.listeners();
            this.plugins = core.plugins();
            NodeParts.limitClients(listeners, memory, environment, closings);
            plugins.shareWith(new BrokerNodeBundles(link, runsConnectors()));
            BrokerSecurity security = NodeParts.security(options, core, closings);
            security.syncLoginsWith(
                    (executor, login) -> uplink.sync(() -> executor.execute(login)));
            // The list of plugins is that of the active node, even if this node is asked for it.
            this.readiness = new Readiness(plugins, "this node's log");
            readiness.sessionsReplayed();
            readiness.alarms(core.alarms()::active);

            var topics =
                    closings.add(
                            new BrokerTopics(
                                    metadata,
                                    settings.topics(),
                                    Map::of,
                                    PartitionHost.NONE,
                                    Integer.MAX_VALUE,
                                    random),
                            BrokerTopics::close);
            closings.push(ClusterDefinitions.onTopics(metadata, topics::usePolicy));
            DeliveryServices services = NodeParts.delivery(core, topics, security, quotas);
            this.mirrors =
                    new Mirrors(
                            services,
                            uplink,
                            mirror -> ((BrokerTopic) mirror.topic()).lead(mirror.index(), mirror),
                            Math.min(MAX_CACHE_BYTES, Runtime.getRuntime().maxMemory() / 16),
                            metrics.kernel());
            this.sessions =
                    closings.add(
                            new BorrowedSessions(
                                    services,
                                    uplink,
                                    new BrokerSessionMetadata(security, quotas, metadata),
                                    () ->
                                            link.metadata()
                                                    .featureLevel()
                                                    .includes(FeatureLevel.SAFE_DEFAULTS),
                                    metrics.kernel()),
                            BorrowedSessions::close);
            this.supervision =
                    closings.add(
                            new RemoteSupervision(
                                    settings.clients(), metadata, uplink, clock, metrics.kernel()),
                            RemoteSupervision::close);
            this.relay =
                    closings.add(
                            new ConnectionRelay(-1, listeners, options.config().eventLoops()),
                            ConnectionRelay::close);

            this.broker =
                    new StatelessBroker(
                            link,
                            listeners,
                            topics,
                            sessions,
                            security,
                            TracerActivator.open(environment, plugins),
                            memory,
                            quotas);
            this.protocols =
                    new StatelessActivator(
                            environment,
                            broker,
                            mirrors,
                            supervision,
                            relay,
                            core.services().find(AppendService.class),
                            settings.eventLoops());
            this.console = new ConsoleAccess(core, security, runtime.config());
            var role = new BrokerNodeAdministration(link, () -> broker.self().id(), this::health);
            this.admins =
                    new PassiveAdminActivator(
                            role, environment, listeners, memory, security, console, relay);
            MemberRoutes.addForwardedView(admins.api(), role);
            NodeParts.registerAuthenticators(core, security);
            topics.schemas().catchUpWith(uplink::sync);
            plugins.register(new SchemaActivator(environment, topics));
            plugins.register(protocols);
            plugins.register(admins);
            var components =
                    new BrokerNode(
                            core,
                            topics,
                            services,
                            mirrors,
                            sessions,
                            options.secretDirectories(),
                            runsConnectors(),
                            () -> serving && !stopping);
            for (NodeService service : core.services().all()) {
                if (service instanceof ClusterService ofCluster) {
                    ofCluster.openBrokerNode(components, link.peers());
                } else {
                    service.openBrokerNode(components);
                }
            }
            closings.push(link::leave);
            link.start(this);
            var _ = admins.openControl(files.root(), plugins, closings);
            Monitoring.health(metrics.kernel(), () -> health().ready(), plugins);
            closings.push(this::stopServing);
            closings.push(scheduler.repeat(this::followCluster, FOLLOW_NANOS));
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            close();
            throw failed;
        }
    }

    @Override
    public void connected(NodeStream stream, ActiveNodeLink.Active active) {
        lastStream = stream;
        mirrors.follow(stream);
        supervision.attach(stream);
        sessions.attach(stream, active.answer().term());
        QuotaReporter.start(stream, quotas);
        BrokerNodeTrials.serve(stream, requireNonNull(plugins.member()), scheduler::execute);
        core.services().all().forEach(it -> it.connected(stream));
        RemoteClients.serve(stream, listeners, scheduler::execute);
        listeners.traffic().serve(stream, scheduler::execute);
        relay.identify(active.answer().id());
        if (relayTerm != active.answer().term()) {
            relayTerm = active.answer().term();
            relay.relayTo(active.relay());
        }
        link.uplink().sync(() -> scheduler.execute(this::followCluster));
    }

    @Override
    public void cutOff(Refusal why) {
        sessions.abandonAll(why);
        relayTerm = -1;
        relay.relayTo(null);
        protocolClients().forEach(it -> it.control().close(why.message()));
    }

    @Override
    public void activeHeap(boolean full) {
        sessions.activeHeap(full);
    }

    @Override
    public BrokerLeases.Report report() {
        mirrors.evict();
        return new BrokerLeases.Report(
                ready && !stopping,
                listeners.connections(),
                relay.connections(),
                sessions.count(),
                servesClients() ? listeners.endpoints() : List.of());
    }

    private boolean runsConnectors() {
        return connectorsRole != ConnectorsRole.NONE;
    }

    private boolean servesClients() {
        return connectorsRole != ConnectorsRole.DEDICATED;
    }

    /** Runs the cluster's plugins, and relays the listeners of the other protocols. Blocks. */
    private synchronized void followCluster() {
        ActiveNodeLink.Active active = link.active();
        if (stopping) {
            return;
        }
        if (active != null) {
            requireNonNull(plugins.member()).follow();
            plugins.followDesiredStates(Set.of(PluginKind.AUTH, PluginKind.TRACING));
            String found = findObstacle(serving ? List.of() : active.answer().authenticators());
            if (found != null && !found.equals(obstacle)) {
                LOG.error("This broker node is not ready, because {}", found);
            }
            obstacle = found;
            if (found == null) {
                serve();
            }
        }
        plugins.followDesiredStates(Set.of(PluginKind.ADMIN));
        ready = health().ready();
        if (serving && core.config().remoteStorage().store() != null) {
            plugins.followDesiredStates(NodeParts.storeKinds(core));
        }
        reportFailedPlugins();
    }

    /** Lets the active node's plugin commands wait for this node, and name its failures. */
    private void reportFailedPlugins() {
        NodeStream current = lastStream;
        if (current == null
                || !link.metadata().featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
            return;
        }
        MemberBundles bundles = requireNonNull(plugins.member());
        Map<String, FailedPlugin> failed = new TreeMap<>();
        bundles.problems().forEach((id, why) -> failed.put(id, new FailedPlugin(id, null, why)));
        for (PluginStatus it : plugins.list()) {
            if (it.state() == PluginState.FAILED) {
                failed.put(
                        it.id(),
                        new FailedPlugin(it.id(), it.version(), String.valueOf(it.reason())));
            }
        }
        current.send(new FailedPlugins(bundles.followedVersion(), List.copyOf(failed.values())));
    }

    private @Nullable String findObstacle(List<String> authenticators) {
        return Stream.concat(
                        requireNonNull(plugins.member()).problems().values().stream(),
                        authenticators.stream()
                                .map(plugins::absence)
                                .filter(Objects::nonNull)
                                .map(
                                        it ->
                                                it
                                                        + ", but runs on the active node; give it"
                                                        + " the same settings"))
                .findFirst()
                .orElse(null);
    }

    private void serve() {
        List<ListenerSpec> ofCluster = MemberRelay.storedProtocols(link.metadata().image());
        if (ofCluster == null) {
            return;
        }
        if (servesClients()) {
            serveClients(ofCluster);
        } else {
            plugins.followDesiredStates(PluginDescriptor::providesSchemas);
        }
        if (runsConnectors()) {
            plugins.followDesiredStates(CONNECTORS);
        }
        if (!serving) {
            serving = true;
            readiness.started();
            LOG.info(
                    "Broker node {} {}",
                    broker.self().id(),
                    servesClients() ? "serves clients" : "runs connectors");
        }
    }

    private void serveClients(List<ListenerSpec> ofCluster) {
        if (!serving) {
            startProtocols();
        }
        plugins.followDesiredStates(PROTOCOLS);
        relay.greetWith(MemberRelay.storedGreetings(link.metadata().image()));
        relay.listen(ofCluster, protocols.served());
    }

    private void startProtocols() {
        try {
            plugins.start(PROTOCOLS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Health health() {
        Health own = readiness.health();
        String problem = link.active() == null ? link.problem() : obstacle;
        if (problem != null) {
            return new Health(true, false, List.of(problem), List.of(), List.of(), List.of());
        }
        if (!link.isSilent()) {
            return own;
        }
        List<String> degraded = new ArrayList<>(own.degraded());
        degraded.add("this broker node reaches no active node, so its clients wait");
        return new Health(
                own.live(),
                own.ready(),
                own.waitingFor(),
                degraded,
                own.alarms(),
                own.failedPlugins());
    }

    private Set<String> protocolIds() {
        return plugins.descriptors().stream()
                .filter(it -> it.kind() == PluginKind.PROTOCOL)
                .map(PluginDescriptor::id)
                .collect(Collectors.toSet());
    }

    private List<Client> protocolClients() {
        Set<String> ids = protocolIds();
        List<Client> clients = new ArrayList<>();
        listeners.eachClient(
                it -> {
                    if (ids.contains(it.plugin())) {
                        clients.add(it);
                    }
                });
        return clients;
    }

    private synchronized void stopServing() {
        stopping = true;
        readiness.stopping();
        plugins.stopKinds(CONNECTORS);
        relay.handOverPorts().close();
        listeners.stopListening(protocolIds()::contains);
        GradualStop.run(protocolClients(), () -> sessions.count() == 0);
        plugins.stopKinds(Set.of(PluginKind.PROTOCOL, PluginKind.ADMIN));
    }

    @Override
    public boolean isReady() {
        return ready && health().ready();
    }

    @Override
    public Broker broker() {
        return broker;
    }

    @Override
    public Administration administration() {
        return admins.api();
    }

    @Override
    public ConsoleAccess console() {
        return console;
    }

    @Override
    public PluginHost plugins() {
        return plugins;
    }

    @Override
    public Listeners listeners() {
        return listeners;
    }

    @Override
    public void close() {
        closings.close();
    }
}
