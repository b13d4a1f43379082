// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.BackupRoutes;
import io.mortise.kernel.admin.ClientRoutes;
import io.mortise.kernel.admin.ClusterRoutes;
import io.mortise.kernel.admin.ConnectorPluginRoutes;
import io.mortise.kernel.admin.ConnectorRoutes;
import io.mortise.kernel.admin.DelayedRoutes;
import io.mortise.kernel.admin.ExchangeRoutes;
import io.mortise.kernel.admin.GroupRoutes;
import io.mortise.kernel.admin.MessageRoutes;
import io.mortise.kernel.admin.QueueRoutes;
import io.mortise.kernel.admin.RequestAudit;
import io.mortise.kernel.admin.RetainedRoutes;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.SecurityRoutes;
import io.mortise.kernel.admin.SessionRoutes;
import io.mortise.kernel.admin.StorageRoutes;
import io.mortise.kernel.admin.TenantRoutes;
import io.mortise.kernel.admin.TopicConsumerRoutes;
import io.mortise.kernel.admin.TopicDependents;
import io.mortise.kernel.admin.TopicRoutes;
import io.mortise.kernel.admin.TransactionRoutes;
import io.mortise.kernel.backup.BackupOrigin;
import io.mortise.kernel.backup.BackupSource;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorServices;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.control.PluginRequests;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.delivery.lookup.StampRecovery;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectoryIdentity;
import io.mortise.kernel.held.BrokerHeldMessages;
import io.mortise.kernel.held.HeldLimits;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.SlowReaders;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLimits;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.metadata.ratis.MetadataCarriers;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.ProcessMetrics;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.kernel.plugin.BundleStore;
import io.mortise.kernel.plugin.ConfiguredNames;
import io.mortise.kernel.plugin.LifecycleLimits;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.SystemExports;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.runtime.BackgroundThreads;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.JvmMemory;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.kernel.security.AccessRules;
import io.mortise.kernel.security.AdministratorImport;
import io.mortise.kernel.security.BrokerAccessControl;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.ListenerGuard;
import io.mortise.kernel.security.MetadataUsers;
import io.mortise.kernel.security.UsersFileWarnings;
import io.mortise.kernel.security.UsersImport;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.TopicLogs;
import io.mortise.kernel.transaction.PluginTransactions;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.storage.KeyValueSpace;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Starts the kernel's components and the plugins in order. Each step pushes its close action on a
 * stack, so a failed start and a clean stop use the same shutdown path.
 */
final class BrokerLifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The transaction timeout of connectors, which equals the default of Kafka's producer. */
    private static final long TRANSACTION_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final BrokerOptions options;
    private final CurrentConfig config;
    private final Deque<Closing> closings = new ArrayDeque<>();
    private final Clock clock = new SystemClock();
    private final RandomGenerator random = SystemRandom.secure();
    private final RunningProtocols protocols = new RunningProtocols();
    private final VirtualThreadScheduler scheduler;
    private final BrokerMetrics metrics;
    private final BrokerMemory memory;
    private final DiskFileLayer files;
    private final DataDirectory directory;
    private final Metadata metadata;
    private final Listeners listeners;
    private final PluginHost plugins;
    private final Readiness readiness;
    private final LogDisks disks;
    private final TopicLogs logs;
    private final OpenTransactions openTransactions;
    private final PluginEnvironment environment;
    private @Nullable BrokerSecurity security;
    private @Nullable BrokerTopics topics;
    private @Nullable NodeBroker broker;
    private @Nullable AdminRouter administration;
    private @Nullable ConsoleAccess console;

    private interface Closing {
        void close() throws Exception;
    }

    BrokerLifecycle(BrokerOptions options) throws IOException, InterruptedException {
        this.options = options;
        this.config = new CurrentConfig(options);
        options.checkUsersFile();
        try {
            this.files = new DiskFileLayer(options.data());
            this.directory = openDirectory();
            this.scheduler = opened(new VirtualThreadScheduler("mortise"), it -> stop(it));
            this.metrics = opened(new BrokerMetrics(), BrokerMetrics::close);
            ProcessMetrics.register(metrics.kernel());
            this.memory = opened(openMemory(), BrokerMemory::close);
            this.metadata = openMetadata();
            this.environment = new PluginEnvironment(clock, scheduler, random, metrics, metadata);
            this.listeners = opened(openListeners(), Listeners::close);
            this.plugins = opened(openPlugins(), PluginHost::close);
            ConfiguredNames.check(options.config(), plugins.descriptors()).forEach(LOG::warn);
            requireStorage();
            this.readiness = new Readiness(plugins);
            this.disks = options.logDisks(files);
            this.logs = openLogs();
            openTopics();
            this.openTransactions = openAlarms().transactions();
            openSecurity();
            // Set only now, so that users.yaml is imported even if the heap is nearly full.
            metadata.limitBy(new MetadataLimits(memory, Runtime.getRuntime().maxMemory()));
            listeners.limitBy(memory);
            logs.logs().limitBy(memory);
            opened(
                    new SlowReaders(
                            listeners,
                            JvmMemory::directFraction,
                            JvmMemory.maxDirectBytes(),
                            scheduler,
                            metrics.kernel()),
                    SlowReaders::close);
            openPluginsThatServe();
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            close();
            throw failed;
        }
    }

    NodeBroker broker() {
        return opened(broker);
    }

    Administration administration() {
        return opened(administration);
    }

    ConsoleAccess console() {
        return opened(console);
    }

    PluginHost plugins() {
        return plugins;
    }

    Listeners listeners() {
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
        if (readiness.pendingSteps().isEmpty()) {
            ready.countDown();
        }
    }

    /**
     * Closes the components in reverse order: the listeners first, the data directory's lock last.
     */
    @Override
    public void close() {
        while (!closings.isEmpty()) {
            try {
                closings.pop().close();
            } catch (Exception failed) {
                LOG.error("Failed to close a broker component; continuing the shutdown", failed);
            }
        }
    }

    private DataDirectory openDirectory() throws IOException {
        int nodeId = options.config().nodeId();
        String clusterId = options.config().metadata().clusterId();
        return opened(
                DataDirectory.open(files, files.root().toString(), nodeId, clusterId, random),
                DataDirectory::close);
    }

    private Metadata openMetadata() throws IOException {
        MetadataLog log =
                MetadataCarriers.choose(
                        options.config().metadata(),
                        files,
                        directory.clusterId(),
                        directory.nodeId(),
                        scheduler,
                        random,
                        clock);
        Metadata open = opened(Metadata.open(log, scheduler, random), Metadata::close);
        open.meter(metrics.kernel());
        open.nameCluster(directory.clusterId()).toCompletableFuture().join();
        return open;
    }

    private Listeners openListeners() {
        return new Listeners(
                protocol -> new ConfiguredListeners(options, config.read()).of(protocol),
                (name, address) -> judge(config.read(), name),
                clock,
                scheduler,
                metrics.kernel());
    }

    /**
     * Returns a refusal if a listener must not bind to its configured addresses, otherwise null.
     */
    private @Nullable Refusal judge(BrokerConfig configured, String listener) {
        boolean users = security != null && security.hasUsers();
        return ListenerGuard.check(options.config(), configured.listener(listener), users);
    }

    private PluginHost openPlugins() throws IOException {
        var exports = SystemExports.of(BrokerLifecycle.class.getClassLoader());
        DiskFileLayer shipped =
                options.bundles() == null ? null : new DiskFileLayer(options.bundles());
        var store =
                new BundleStore(
                        files,
                        shipped,
                        exports,
                        metadata,
                        options.bundleTrust(),
                        clock.wallMillis());
        var host =
                new PluginHost(
                        store,
                        scheduler,
                        id -> config.read().plugin(id),
                        listeners::hold,
                        importsDefinitions()
                                ? LifecycleLimits.DEFAULT.withTimeForRecovery()
                                : LifecycleLimits.DEFAULT);
        if (options.bundles() == null) {
            host.addClassPath(BrokerLifecycle.class.getClassLoader(), options.classPathPlugins());
        }
        host.addBundles();
        return host;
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

    private boolean importsDefinitions() {
        return options.config().plugin("protocol-amqp").settings().containsKey("definitionsFile");
    }

    private BrokerMemory openMemory() {
        long transitBytes = BrokerMemory.transitBytes(options.config().logs().ringBytes());
        return new BrokerMemory(options.heap(), transitBytes, clock, scheduler, metrics.kernel());
    }

    private TopicLogs openLogs() throws IOException, InterruptedException {
        DiskFileLayer states = files.below("partitions");
        var identity = new LogDirectoryIdentity(directory.clusterId(), directory.nodeId());
        Directories directories =
                Directories.open(disks.primary(), disks.others(), states, identity, random);
        var opened =
                new TopicLogs(
                        leadership ->
                                new LogHost(
                                        options.partitions(),
                                        clock,
                                        scheduler,
                                        states,
                                        directories,
                                        metrics.kernel(),
                                        writer ->
                                                DedicatedThreads.start(
                                                        "mortise-writer-" + writer.name(), writer),
                                        leadership));
        closings.push(opened.logs()::close);
        // Queues protect their messages from retention only after they are recovered.
        opened.logs().retainOnlyWhen(readiness::areSessionsReplayed);
        plugins.register(
                new StorageActivator(
                        environment, opened.logs(), disks, this::topicName, stateIndex()));
        plugins.start(EnumSet.of(PluginKind.STORAGE));
        return opened;
    }

    /** Returns the engine that stores idle sessions, or an empty string if they stay in memory. */
    private String stateIndex() {
        String index = options.config().stateIndex();
        return index.equals(BrokerConfig.IN_MEMORY) ? "" : index;
    }

    /** Opens the session index, or returns null if sessions stay in memory. */
    private @Nullable KeyValueSpace openStateIndex() throws IOException {
        String index = stateIndex();
        try {
            return index.isEmpty() ? null : logs.logs().openSpace(index, "sessions");
        } catch (RefusedException refused) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    options.config().stateIndexWhere()
                            + " is '"
                            + index
                            + "': "
                            + refused.refusal().message()
                            + ". Install and start the plugin storage-"
                            + index
                            + ", or write 'index: memory'");
        }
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
                        oldTransaction);
        readiness.alarms(opened(alarms, Alarms::close)::active);
        return alarms;
    }

    private String topicName(TopicId id) {
        BrokerTopic topic = topics == null ? null : topics.find(id);
        return topic == null ? id.toString() : topic.name();
    }

    private void openTopics() {
        topics =
                opened(
                        new BrokerTopics(
                                metadata,
                                options.config().topics(),
                                logs,
                                logs,
                                directory.nodeId(),
                                random),
                        BrokerTopics::close);
    }

    private void openSecurity() throws InterruptedException {
        boolean anonymous = options.config().anonymous();
        BrokerSecurity chain =
                opened(
                        new BrokerSecurity(
                                metadata,
                                scheduler,
                                clock,
                                random,
                                metrics.kernel(),
                                anonymous,
                                new BackgroundThreads("mortise-login")),
                        BrokerSecurity::close);
        security = chain;
        readiness.loginPossible(
                () -> chain.authenticators() > 0 || (anonymous && !chain.hasUsers()));
        var users = new MetadataUsers(metadata);
        plugins.register(
                new AuthenticatorActivator(environment, chain, users, listeners, anonymous));
        plugins.start(EnumSet.of(PluginKind.AUTH));
        importUsers(chain);
        AdministratorImport.run(options.conf(), metadata, chain, random);
        refuseUnsafeListeners();
    }

    private void importUsers(BrokerSecurity chain) {
        UsersFile file = options.users();
        if (file == null) {
            return;
        }
        var usersImport = new UsersImport(metadata, chain);
        String administrator = AdministratorImport.name(options.conf());
        switch (options.config().usersFileMode()) {
            case ADDITIVE -> usersImport.addAndReport(file, administrator, scheduler::execute);
            case AUTHORITATIVE -> usersImport.replaceAll(file, administrator);
        }
    }

    /** Refuses to start if unauthenticated clients could connect from other machines. */
    private void refuseUnsafeListeners() {
        for (String listener : options.config().listeners().keySet()) {
            Refusal refusal = judge(options.config(), listener);
            if (refusal != null) {
                throw refusal.asException();
            }
        }
    }

    private void openPluginsThatServe() throws IOException, InterruptedException {
        BrokerTopics served = opened(topics);
        var postings =
                opened(
                        new Postings(served, scheduler, files.below("postings"), metrics.kernel()),
                        Postings::close);
        var logged =
                new DeliveryServices(served, opened(security), clock, scheduler, postings)
                        .with(memory);
        var positions = new Positions(logged, new StateCounters(metrics.kernel()));
        CompletionStage<Void> positionsRead = positions.start();
        var transactions =
                new Transactions(positions, metadata::allocateProducerIds, TRANSACTION_NANOS);
        var heldLimits =
                new HeldLimits(
                        options.config().heldMessages().maxPerTopic(),
                        options.config().heldMessages().maxPerTenant(),
                        Runtime.getRuntime().maxMemory() / 2);
        var held =
                opened(
                        new BrokerHeldMessages(
                                logged, transactions::producerId, heldLimits, metrics.kernel()),
                        BrokerHeldMessages::close);
        DeliveryServices services = logged.with(held);
        ConnectorRuntime connectors = openConnectors(positions, transactions);
        var queues = opened(new QueueRegistry(services, metrics.kernel()), QueueRegistry::close);
        memory.reserveForRecovery(queues::recoveryBytes);
        CompletionStage<Void> recovered =
                StampRecovery.run(services, served.all()).thenCompose(_ -> positionsRead);
        var ofPlugins = new PluginTransactions(services, positions, transactions);
        SessionRegistry sessions =
                openSessions(services, queues, () -> ofPlugins.start(recovered, queues));
        served.specifyAutomaticTopicsWith(protocols::exchangeTopic);
        var readers =
                new OtherReaders(served, scheduler, sessions, connectors, protocols, readiness);
        long checkNanos = TimeUnit.SECONDS.toNanos(options.config().logs().retentionCheckSeconds());
        opened(
                new AcknowledgedRetention(services, queues, readers, checkNanos),
                AcknowledgedRetention::close);
        NodeBroker node =
                new NodeBroker(
                        directory.clusterId(),
                        directory.nodeId(),
                        metadata,
                        served,
                        sessions,
                        sessions.messages(),
                        held,
                        opened(security),
                        listeners,
                        new LogDirectories(logs.logs(), disks),
                        TracerActivator.open(environment, plugins),
                        memory);
        broker = node;
        var requests = new PluginRequests(plugins);
        AdminRouter admin = openAdministration(node, served, connectors, requests);
        administration = admin;
        MessageBrowser browser = opened(new MessageBrowser(services), MessageBrowser::close);
        MessageRoutes.add(admin, served, browser, sessions.publisher(), node.tracing());
        var dependents =
                new TopicDependents(
                        queues,
                        sessions.directory(),
                        protocols,
                        scheduler,
                        readiness::areSessionsReplayed);
        served.checkDeletionsWith(dependents::requireNone);
        TopicRoutes.add(admin, served, protocols, topic -> dependents.forceDelete(served, topic));
        TopicConsumerRoutes.add(admin, served, queues, sessions.directory(), listeners, protocols);
        TransactionRoutes.add(admin, served, openTransactions, clock);
        DelayedRoutes.add(admin, served, held.directory());
        RetainedRoutes.add(admin, sessions.retainedDirectory());
        ExchangeRoutes.add(admin, protocols);
        TenantRoutes.add(admin, metadata, protocols);
        ClientRoutes.add(admin, listeners, sessions.directory());
        SessionRoutes.add(admin, sessions.directory(), queues);
        GroupRoutes.add(admin, protocols, served);
        QueueRoutes.add(admin, queues, browser, protocols);
        int loops = options.config().eventLoops();
        plugins.register(ConnectorActivator.connectors(environment, connectors, options.data()));
        plugins.register(ConnectorActivator.earlierSinks(environment, connectors));
        plugins.register(new FormatActivator(connectors));
        var access =
                new BrokerAccessControl(
                        new MetadataUsers(metadata), new AccessRules(metadata), opened(security));
        var offered =
                new ProtocolServices(
                        environment,
                        node,
                        queues,
                        ofPlugins::begin,
                        access,
                        admin.audit(),
                        listeners,
                        protocols);
        plugins.register(ProtocolActivator.protocols(offered, loops));
        plugins.register(ProtocolActivator.admins(offered, admin, console()));
        Set<PluginKind> serving =
                EnumSet.of(PluginKind.CONNECTOR, PluginKind.PROTOCOL, PluginKind.ADMIN);
        closings.push(() -> plugins.stopKinds(serving));
        plugins.start(serving);
        config.started();
        openMonitoring(sessions, admin);
        openControl(admin, requests);
        closings.push(readiness::stopping);
        readiness.started();
    }

    private void openMonitoring(SessionRegistry sessions, AdminRouter admin) {
        opened(new Monitoring(environment), Monitoring::close)
                .health(readiness, plugins)
                .disks(logs.logs(), disks)
                .topics(opened(topics), protocols)
                .statistics(admin)
                .sys(sessions.sys(), options.config().monitoring(), version());
    }

    private ConnectorRuntime openConnectors(Positions positions, Transactions transactions) {
        return opened(
                new ConnectorRuntime(
                        metadata,
                        new ConnectorServices(
                                opened(topics), scheduler, positions, transactions, metrics),
                        options.secrets(),
                        plugins::absence),
                ConnectorRuntime::close);
    }

    private SessionRegistry openSessions(
            DeliveryServices services,
            QueueRegistry queues,
            Supplier<CompletionStage<Void>> startQueues)
            throws IOException {
        var sessions =
                opened(
                        new SessionRegistry(
                                services, queues, random, metrics.kernel(), openStateIndex()),
                        SessionRegistry::close);
        startQueues
                .get()
                .thenCompose(done -> sessions.start())
                .whenComplete(
                        (done, failed) -> {
                            if (failed == null) {
                                readiness.sessionsReplayed();
                            } else {
                                LOG.error(
                                        "Failed to recover the stored queues and sessions. The"
                                                + " broker stays unready and applies no retention;"
                                                + " correct the cause and restart it",
                                        failed);
                                readiness.replayFailed();
                            }
                        });
        return sessions;
    }

    private AdminRouter openAdministration(
            NodeBroker node,
            BrokerTopics served,
            ConnectorRuntime connectors,
            PluginRequests requests)
            throws IOException {
        console = new ConsoleAccess(files, environment, opened(security), listeners, config);
        var audit = new RequestAudit(DiskFileLayer.ownerOnly(files.root()), clock);
        var router =
                new AdminRouter(
                        scheduler,
                        console.logins(),
                        audit,
                        opened(security),
                        readiness::health,
                        metrics::text);
        router.mount(requests);
        var rules = new AccessRules(metadata);
        var warnings =
                new UsersFileWarnings(
                        config::users,
                        options.config().usersFileMode(),
                        rules,
                        importsDefinitions());
        SecurityRoutes.add(router, new MetadataUsers(metadata), rules, opened(security), warnings);
        ConnectorRoutes.add(router, connectors);
        ConnectorPluginRoutes.add(router, connectors.catalog());
        String carrier = options.config().metadata().carrier().name().toLowerCase(Locale.ROOT);
        ClusterRoutes.add(router, node, metadata, carrier, version());
        StorageRoutes.add(router, logs.logs(), this::topicName, disks::usage);
        BackupRoutes.add(router, () -> backupSource(served));
        return router;
    }

    private BackupSource backupSource(BrokerTopics served) throws IOException {
        int node = directory.nodeId();
        var about = new BackupOrigin(clock.wallMillis(), node, directory.clusterId(), version());
        return new BackupSource(
                about, metadata, served, logs.logs(), files.below("plugins"), scheduler);
    }

    private static String version() {
        String version = BrokerLifecycle.class.getPackage().getImplementationVersion();
        return version == null ? "unreleased" : version;
    }

    private void openControl(AdminRouter admin, PluginRequests requests) {
        try {
            opened(
                    ControlServer.open(files.root(), admin, requests, scheduler),
                    ControlServer::close);
        } catch (IOException failed) {
            LOG.error(
                    "Cannot open the control socket {} ({}), so the command line cannot reach this"
                            + " broker. A shorter path of the data directory may help",
                    files.root().resolve(ControlServer.FILE),
                    PlainFailure.text(failed));
        }
    }

    private static void stop(VirtualThreadScheduler scheduler) throws InterruptedException {
        scheduler.close();
        if (!scheduler.awaitIdle(TimeUnit.SECONDS.toNanos(5))) {
            LOG.warn("Some background tasks did not end within 5 s");
        }
    }

    private <R> R opened(R room, Closer<R> closing) {
        closings.push(() -> closing.close(room));
        return room;
    }

    private interface Closer<R> {
        void close(R room) throws Exception;
    }

    private static <R> R opened(@Nullable R room) {
        if (room == null) {
            throw new IllegalStateException("this broker component has not been started yet");
        }
        return room;
    }
}
