// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.broker.ActiveRole;
import io.mortise.kernel.broker.BrokerLifecycle;
import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.ClientState;
import io.mortise.kernel.broker.ConfiguredListeners;
import io.mortise.kernel.broker.ConsoleAccess;
import io.mortise.kernel.broker.NodeComponents;
import io.mortise.kernel.broker.NodeParts;
import io.mortise.kernel.broker.NodeRuntime;
import io.mortise.kernel.broker.NodeStorage;
import io.mortise.kernel.broker.UsersFileActivation;
import io.mortise.kernel.broker.WarmUpPart;
import io.mortise.kernel.client.ClientSupervisor;
import io.mortise.kernel.cluster.AdminForwarding;
import io.mortise.kernel.cluster.BrokerNodeTrials;
import io.mortise.kernel.cluster.ClusterBundlePeers;
import io.mortise.kernel.cluster.ClusterDefinitions;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.NodeDescription;
import io.mortise.kernel.cluster.member.Standby;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.PendingMigration;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.security.AdministratorImport;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.session.SessionLending;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.storage.KeyValueSpace;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Starts and stops one opening of a cluster's member, which is passive until it is elected. It
 * passes the {@link State states} in their order, and can be closed in each. No transition leads
 * back: a member that loses its leadership is closed, and {@link MemberSupervisor} opens a new one.
 */
final class MemberLifecycle extends BrokerLifecycle implements ActiveRole {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLifecycle.class);
    private static final List<AlarmKind> CLUSTER_ALARMS =
            List.of(
                    AlarmKind.WRITE_FAILED,
                    AlarmKind.NO_LEADER,
                    AlarmKind.MEMBER_DOWN,
                    AlarmKind.REPLICA_BEHIND,
                    AlarmKind.REPLICA_DAMAGED,
                    AlarmKind.SLOW_DISK,
                    AlarmKind.CLOCK_SKEW,
                    AlarmKind.STANDBY_BEHIND);

    private enum State {
        /** The metadata and the logs are open. The node has no port. */
        OPENED,
        /**
         * The peer link, the relay and the passive administration run. A copy of another node's
         * data happens in this state.
         */
        CONNECTED,
        /** The node follows the Raft log, and can be elected. */
        JOINED,
        /**
         * The node is elected, and starts or runs the services of the active node or of a journal
         * group's leader.
         */
        ELECTED,
        CLOSED;

        boolean canChangeTo(State next) {
            return switch (next) {
                case OPENED -> false;
                case CONNECTED -> this == OPENED;
                case JOINED -> this == CONNECTED;
                case ELECTED -> this == JOINED;
                case CLOSED -> true;
            };
        }
    }

    /** The components that exist from {@link State#CONNECTED} on. */
    private record Connected(MemberRelay relay, PassiveServices services) {}

    private final BrokerOptions options;
    private final ClusterNode cluster;
    private final BrokerNodeTrials trials;
    private final NodeCore core;
    private final NodeComponents node;
    private final PlannedStop stop;

    /** Null unless this node has only the role {@code journal}. */
    private final @Nullable JournalRole journal;

    private final CompletableFuture<Refusal> exit = new CompletableFuture<>();

    private volatile State state = State.OPENED;
    private volatile @Nullable Connected connected;

    /** Null until the node has joined, on a journal node, and if its state index has failed. */
    private volatile @Nullable FollowedState followed;

    /** Null until the node has joined, and on a journal node. */
    private volatile @Nullable WarmUp warmUp;

    /**
     * Opens the node without connecting it.
     *
     * @param roles is notified of the member's role
     * @param faults is shared by all openings
     */
    MemberLifecycle(BrokerOptions options, Replicator.Listener roles, ReplicaFaults faults)
            throws IOException, InterruptedException {
        this.options = options;
        options.checkUsersFile(options.users());
        ClusterKey key = ConfiguredKey.load(options);
        BrokerConfig config = options.config();
        try {
            var files = new DiskFileLayer(options.data());
            String where = files.root().toString();
            PendingMigration.detect(files);
            DataDirectory directory =
                    closings.add(
                            DataDirectory.openAsMember(
                                    files, where, config.nodeId(), SystemRandom.secure()),
                            DataDirectory::close);
            NodeRuntime runtime =
                    NodeRuntime.open(
                            options,
                            files,
                            config.logs().ringBytes() + ClusterNode.DIRECT_BYTES,
                            closings);
            this.cluster =
                    new ClusterNode(
                            requireNonNull(config.cluster()),
                            directory.nodeId(),
                            key,
                            files,
                            !DataDirectory.isOfMember(files, where),
                            LocalCarrier.open(files),
                            faults,
                            options.clock(),
                            runtime.scheduler(),
                            runtime.random(),
                            runtime.metrics().kernel(),
                            roles);
            Metadata metadata = cluster.replicator().metadata();
            NodeStorage.adopt(metadata, runtime, directory);
            this.core = NodeParts.core(runtime, metadata, this::isPassive);
            this.journal =
                    config.cluster().journal() == null
                            ? null
                            : core.services().find(JournalRole.class);
            this.trials = new BrokerNodeTrials(runtime.scheduler());
            core.plugins().shareWith(new ClusterBundlePeers(cluster, trials));
            var storage =
                    new NodeStorage(runtime, core, directory, cluster.replicator().replicas());
            storage.askOtherNodesOf(peers());
            this.node =
                    storage.openTopics(
                            ClusterDefinitions.topics(metadata.image(), config.topics()),
                            () -> cluster.inventories().sharedEngines(storage.logs().engines()),
                            () -> Math.max(2, cluster.size()));
            closings.push(ClusterDefinitions.onTopics(metadata, node.topics()::usePolicy));
            closings.push(cluster); // leaves the group before the logs are closed
            this.stop = new PlannedStop(core, cluster, this::resign);
            closings.push(stop::leaving);
            CLUSTER_ALARMS.forEach(kind -> core.alarms().add(kind, () -> clusterAlarms(kind)));
            storage.monitor(this::acceptsClients);
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            close();
            throw failed;
        }
    }

    private void transitionTo(State next) {
        if (!state.canChangeTo(next)) {
            throw new IllegalStateException("a member cannot change from " + state + " to " + next);
        }
        LOG.debug("Node {} changes from {} to {}", options.config().nodeId(), state, next);
        state = next;
    }

    private Connected connected() {
        return requireNonNull(connected, "the member is not connected");
    }

    private PassiveServices passive() {
        return connected().services();
    }

    private Stream<String> clusterAlarms(AlarmKind kind) {
        return cluster.alarms().stream()
                .filter(it -> it.name().equals(kind.label()))
                .map(Alarm::message);
    }

    /**
     * Opens the peer link, the relay and the administration of a cluster's member.
     *
     * @param lastFailure why the node was reopened, or null at the first opening
     * @return a stage that completes when this node can {@link #join} its cluster
     */
    CompletionStage<Void> connect(@Nullable String lastFailure) throws IOException {
        requireNoRecovery();
        var shared = closings.add(new SharedSettings(node, cluster), SharedSettings::close);
        var assessment =
                closings.add(
                        new StandbyAssessment(node, cluster, shared), StandbyAssessment::close);
        CompletionStage<Void> entered =
                cluster.connect(node.logs(), describe(lastFailure, shared, assessment));
        ClusterBundlePeers.serve(
                cluster.link(), bundles(), core.environment().scheduler()::execute);
        MemberRelay relay =
                closings.add(
                        new MemberRelay(
                                cluster,
                                options.config(),
                                listeners(),
                                core.environment().metadata(),
                                core.environment().scheduler(),
                                this::isReady),
                        MemberRelay::close);
        connected = new Connected(relay, new PassiveServices(node, cluster, relay, closings));
        new PromotionRoute(cluster, assessment, core.environment())
                .addTo(passive().administration());
        transitionTo(State.CONNECTED);
        cluster.removal().thenAccept(exit::complete);
        if (journal != null) {
            journal.connect(core, cluster, node.logs(), node.topics(), exit::complete);
        }
        return entered.runAfterBoth(logsOpened(), () -> {});
    }

    /** Returns a stage that completes when the node must stop for good, with the reason. */
    CompletionStage<Refusal> exit() {
        return exit;
    }

    private NodeDescription describe(
            @Nullable String lastFailure, SharedSettings shared, StandbyAssessment assessment) {
        List<Endpoint> endpoints =
                new ConfiguredListeners(options, options.config())
                        .plannedEndpoints().stream()
                                .filter(
                                        it ->
                                                journal == null
                                                        || it.listener()
                                                                .equals(ListenerConfig.ADMIN))
                                .toList();
        return new NodeDescription(
                version(),
                shared::inventory,
                endpoints,
                shared::digests,
                lastFailure,
                node.readiness()::ready,
                this::standby,
                assessment::report);
    }

    private Standby standby() {
        if (journal != null) {
            return Standby.WARM;
        }
        WarmUp code = warmUp;
        return code == null || !code.hasEnded() ? Standby.LOADING : stateStandby();
    }

    private Standby stateStandby() {
        FollowedState loaded = followed;
        return loaded == null ? Standby.COLD : loaded.standby();
    }

    /** Returns the state that {@code /health/ready} reports, in any role. */
    private boolean acceptsClients() {
        Connected member = connected;
        return node.readiness().ready() || (member != null && member.services().isReady());
    }

    /** See {@link ClusterNode#join}. */
    boolean join() throws IOException {
        if (!cluster.join()) {
            return false;
        }
        transitionTo(State.JOINED);
        // A promotion reopens the node, which would discard the followed state.
        if (journal != null || cluster.members().isStandby()) {
            return true;
        }
        followState();
        var started = closings.add(new WarmUp(core), WarmUp::close);
        started.start(
                options.warmUp() == WarmUpPart.MEMBER,
                () -> passive().isReady() && stateStandby() != Standby.LOADING);
        warmUp = started;
        return true;
    }

    private void followState() {
        try {
            followed = new FollowedState(node, newState(openSecurity()));
        } catch (IOException | RefusedException failed) {
            LOG.warn(
                    "Node {} loads the sessions and queues only when it is elected: {}",
                    cluster.nodeId(),
                    PlainFailure.text(failed));
        }
    }

    private ClientState newState(BrokerSecurity security) throws IOException {
        KeyValueSpace index = ClientState.openIndex(node);
        TenantQuotas quotas = NodeParts.quotas(core);
        DeliveryServices logged = NodeParts.delivery(core, node.topics(), security, quotas);
        return new ClientState(node, security, quotas, logged, index);
    }

    /** Starts serving clients. If this fails, the caller must close the node. */
    void activate() throws IOException, InterruptedException {
        transitionTo(State.ELECTED);
        WarmUp code = warmUp;
        if (code != null) {
            code.cancel();
        }
        cluster.raiseFeatureLevel();
        if (journal != null) {
            leadGroup(journal);
            return;
        }
        connected().relay().activate();
        node.logs().promote();
        passive().activate();
        plugins().refreshDesiredStates();
        plugins().start(NodeParts.storeKinds(core));
        // Without a lease no request can be answered, so waiting for it delays no other client.
        listeners().fenceInput(cluster.replicator()::awaitLease);
        serve(this);
        closings.push(stop::stopConnectors);
        AdminForwarding.serve(cluster.link(), administration()::handleForwarded);
    }

    /** The group has users of its own, who may read its metrics and its status. */
    private void leadGroup(JournalRole role) {
        PassiveServices services = passive();
        PluginEnvironment environment = core.environment();
        node.logs().promote();
        role.lead();
        Stages.join(environment.metadata().nameCluster(node.directory().clusterId()));
        closings.push(new UsersFileActivation(node, services.security(), peers()).start());
        AdministratorImport.run(
                options.conf(), environment.metadata(), services.security(), environment.random());
        AdminForwarding.serve(cluster.link(), services.administration()::handleForwarded);
        closings.push(node.readiness()::stopping);
        node.readiness().sessionsReplayed();
        node.readiness().started();
    }

    /** Logs the console's URL on an active node. */
    void announceConsole() {
        if (journal == null) {
            console().announce();
        }
    }

    /**
     * Closes a cluster's member that has lost its leadership or cannot follow. The cluster may
     * still commit pending appends, so clients are disconnected before those fail: a refusal would
     * tell them that their message was not stored.
     */
    void abandon() {
        node.readiness().stopping();
        connected().relay().close();
        stop.leaving();
        resign();
        close();
    }

    @Override
    public void close() {
        transitionTo(State.CLOSED);
        super.close();
    }

    private void resign() {
        listeners().disconnectAll();
        plugins().skipDraining();
        try {
            cluster.resign();
        } catch (IOException | RuntimeException failed) {
            LOG.error("Failed to give up the leadership; continuing to close the node", failed);
        }
        node.logs().abandon(new Refusal(Reason.NOT_LEADER, "this node is not the leader any more"));
    }

    /** Describes the plugins and the recovery that have failed on this active node. */
    List<String> failedServices() {
        List<String> failures = new ArrayList<>(node.readiness().failedServices());
        bundles().problems().keySet().forEach(id -> failures.add("it lacks plugin '" + id + "'"));
        return failures;
    }

    MemberBundles bundles() {
        return requireNonNull(plugins().member());
    }

    @Override
    public NodeComponents node() {
        return node;
    }

    ClusterNode cluster() {
        return cluster;
    }

    @Override
    public ClusterPeers peers() {
        return new MemberPeers(cluster);
    }

    @Override
    public void addClusterRoutes(AdminRouter router, Broker broker) {
        MemberRoutes.addActive(router, broker, core.environment().metadata(), cluster);
    }

    @Override
    public void activate(NodeService service, ActiveNode active) throws IOException {
        if (service instanceof ClusterService ofCluster) {
            ofCluster.activateMember(active, cluster);
        } else {
            service.activate(active);
        }
    }

    @Override
    public BrokerSecurity openSecurity() {
        return passive().security();
    }

    @Override
    public ConsoleAccess openConsole(BrokerSecurity security) {
        return passive().console();
    }

    @Override
    public ClientState openState(BrokerSecurity security) throws IOException {
        FollowedState earlier = followed;
        ClientState clients = earlier == null ? newState(security) : earlier.take();
        AppendOrder order = clients.services().order();
        order.advanceTo(cluster.replicator().trackOrder(order::issued));
        return clients;
    }

    @Override
    public void stopServing(Set<PluginKind> kinds) throws InterruptedException {
        stop.stopServing(kinds);
    }

    @Override
    public Consumer<ClientSupervisor> lendSessions(
            SessionRegistry sessions, DeliveryServices services, TenantQuotas quotas) {
        var lending = new SessionLending(sessions, services, core.environment().metrics().kernel());
        var brokerNodes = new BrokerNodeService(core, cluster, services, lending, quotas, trials);
        stop.drains(closings.add(brokerNodes, BrokerNodeService::close));
        return brokerNodes::start;
    }

    @Override
    public Registration handOverAdminPorts() {
        return passive().handOverAdminPorts();
    }

    @Override
    public @Nullable ControlServer control() {
        return passive().control();
    }
}
