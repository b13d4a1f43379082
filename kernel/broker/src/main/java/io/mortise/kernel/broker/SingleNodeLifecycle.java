// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.ClusterRoutes;
import io.mortise.kernel.client.ClientSupervisor;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.config.MetadataConfig;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.PendingMigration;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.ExternalTenants;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.EngineCatalog;
import io.mortise.kernel.topic.TopicLogs;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Starts and stops a node that is in no cluster. */
public final class SingleNodeLifecycle extends BrokerLifecycle implements ActiveRole {
    private static final Logger LOG = LoggerFactory.getLogger(SingleNodeLifecycle.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final BrokerOptions options;
    private final NodeCore core;
    private final NodeComponents node;

    /**
     * Opens a node and starts serving clients.
     *
     * @param morePlugins adds plugins to those of the options, before any is started
     */
    public static SingleNodeLifecycle start(BrokerOptions options, Consumer<PluginHost> morePlugins)
            throws IOException, InterruptedException {
        var lifecycle = new SingleNodeLifecycle(options, morePlugins);
        try {
            lifecycle.requireNoRecovery();
            lifecycle.serve(lifecycle);
            return lifecycle;
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            lifecycle.close();
            throw failed;
        }
    }

    /** Opens a node without serving clients. */
    public SingleNodeLifecycle(BrokerOptions options) throws IOException, InterruptedException {
        this(options, _ -> {});
    }

    private SingleNodeLifecycle(BrokerOptions options, Consumer<PluginHost> morePlugins)
            throws IOException, InterruptedException {
        this.options = options;
        options.checkUsersFile(options.users());
        BrokerConfig config = options.config();
        try {
            var files = new DiskFileLayer(options.data());
            StoredDataCheck.beforeUpgrade(options, files);
            PendingMigration.detect(files);
            DataDirectory directory =
                    closings.add(
                            DataDirectory.open(
                                    files,
                                    files.root().toString(),
                                    config.nodeId(),
                                    config.metadata().clusterId(),
                                    SystemRandom.secure()),
                            DataDirectory::close);
            NodeRuntime runtime =
                    NodeRuntime.open(options, files, config.logs().ringBytes(), closings);
            this.core = NodeParts.core(runtime, openMetadata(runtime, directory), () -> false);
            morePlugins.accept(core.plugins());
            var storage = new NodeStorage(runtime, core, directory, null);
            this.node =
                    storage.openTopics(
                            config.topics(),
                            new LocalEngines(storage.logs(), core.plugins()),
                            () -> 1);
            requireStateEngine(node.topics());
            storage.monitor(node.readiness()::ready);
        } catch (IOException | RuntimeException | InterruptedException | Error failed) {
            close();
            throw failed;
        }
    }

    private Metadata openMetadata(NodeRuntime runtime, DataDirectory directory) throws IOException {
        MetadataLog log;
        if (options.config().metadata().carrier() == MetadataConfig.Carrier.LOCAL) {
            LocalCarrier.requireNoGroup(runtime.files());
            log = LocalCarrier.open(runtime.files());
        } else {
            log = ClusterRoles.find().orElseThrow().openMetadataGroup(runtime, directory);
        }
        Metadata metadata = Metadata.open(log, runtime.scheduler(), runtime.random());
        NodeStorage.adopt(metadata, runtime, directory);
        return metadata;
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
            for (PluginStatus plugin : core.plugins().list()) {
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

    /** Waits until every protocol that has not failed is ready. Returns false on timeout. */
    public boolean awaitReady(long nanos) throws InterruptedException {
        var ready = new CountDownLatch(1);
        try (var looking = core.environment().scheduler().repeat(() -> look(ready), POLL_NANOS)) {
            look(ready);
            LOG.trace("Polling for readiness: {}", looking);
            boolean serves = ready.await(nanos, TimeUnit.NANOSECONDS);
            if (!serves) {
                LOG.warn("Not ready yet: {}", node.readiness().pendingSteps());
            }
            return serves;
        }
    }

    private void look(CountDownLatch ready) {
        if (isReady()) {
            ready.countDown();
        }
    }

    @Override
    public NodeComponents node() {
        return node;
    }

    @Override
    public @Nullable ClusterPeers peers() {
        return null;
    }

    @Override
    public void addClusterRoutes(AdminRouter router, Broker broker) {
        String carrier = options.config().metadata().carrier().name().toLowerCase(Locale.ROOT);
        ClusterRoutes.add(router, broker, core.environment().metadata(), carrier, version());
    }

    @Override
    public void activate(NodeService service, ActiveNode active) throws IOException {
        service.activate(active);
    }

    @Override
    public BrokerSecurity openSecurity() {
        BrokerSecurity security = NodeParts.security(options, core, closings);
        ExternalTenants tenants = security.externalTenants();
        node.config().observe(config -> addTenantsOfCertificates(config, tenants));
        tenants.markComplete();
        return security;
    }

    private static void addTenantsOfCertificates(BrokerConfig config, ExternalTenants tenants) {
        for (ListenerConfig listener : config.listeners().values()) {
            ListenerConfig.Tls tls = listener.tls();
            if (tls != null && tls.login() != null) {
                tenants.add(tls.login().tenant());
            }
        }
    }

    @Override
    public ConsoleAccess openConsole(BrokerSecurity security) throws IOException {
        return new ConsoleAccess(core, security, node.config());
    }

    @Override
    public ClientState openState(BrokerSecurity security) throws IOException {
        TenantQuotas quotas = NodeParts.quotas(core);
        DeliveryServices logged = NodeParts.delivery(core, node.topics(), security, quotas);
        closings.push(
                new OrderClockFile(
                        core.files(),
                        logged.order(),
                        options.clock(),
                        core.environment().scheduler()));
        return new ClientState(node, security, quotas, logged, ClientState.openIndex(node));
    }

    @Override
    public void stopServing(Set<PluginKind> kinds) {
        core.plugins().stopKinds(kinds);
    }

    @Override
    public Consumer<ClientSupervisor> lendSessions(
            SessionRegistry sessions, DeliveryServices services, TenantQuotas quotas) {
        return _ -> {};
    }

    @Override
    public Registration handOverAdminPorts() {
        return () -> {};
    }

    @Override
    public @Nullable ControlServer control() {
        return null;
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
}
