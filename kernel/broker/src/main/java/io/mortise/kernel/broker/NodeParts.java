// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.listener.BindRule;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.SlowReaders;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.Alarms;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.NodeServices;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.BundleStore;
import io.mortise.kernel.plugin.LifecycleLimits;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.SystemExports;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.runtime.BackgroundThreads;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.JvmMemory;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.ListenerGuard;
import io.mortise.kernel.topic.BrokerTopics;
import io.netty.buffer.PooledByteBufAllocator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Opens the components that a node of every role has. Each method registers the close action. */
public final class NodeParts {

    private NodeParts() {}

    /**
     * Opens the registry of listeners.
     *
     * @param passive returns true while the node is not active. It must then answer health checks
     *     although its cluster may have no users yet. The admin plugin admits no anonymous caller,
     *     and {@link ActiveServices} checks its listeners again
     */
    private static Listeners listeners(
            BrokerOptions options,
            CurrentConfig config,
            PluginEnvironment environment,
            BooleanSupplier passive,
            Closings closings) {
        BindRule rule =
                (name, _) -> {
                    ListenerConfig listener = config.read().listener(name);
                    boolean exempt =
                            passive.getAsBoolean()
                                    && listener.protocol().equals(ListenerConfig.ADMIN);
                    return ListenerGuard.check(
                            options.config(),
                            listener,
                            exempt || !environment.metadata().image().users().isEmpty());
                };
        return closings.add(
                new Listeners(
                        protocol -> new ConfiguredListeners(options, config.read()).of(protocol),
                        rule,
                        environment.clock(),
                        environment.scheduler(),
                        environment.metrics().kernel()),
                Listeners::close);
    }

    /** Protects the memory from new connections and from clients that do not read. */
    public static void limitClients(
            Listeners listeners,
            BrokerMemory memory,
            PluginEnvironment environment,
            Closings closings) {
        listeners.limitBy(memory);
        closings.add(
                new SlowReaders(
                        listeners,
                        JvmMemory::directFraction,
                        JvmMemory.maxDirectBytes(),
                        environment.scheduler(),
                        environment.metrics().kernel()),
                SlowReaders::close);
    }

    private static PluginHost plugins(
            BrokerOptions options,
            CurrentConfig config,
            PluginEnvironment environment,
            DiskFileLayer files,
            Listeners listeners,
            Closings closings)
            throws IOException {
        ClassLoader loader = NodeParts.class.getClassLoader();
        DiskFileLayer shipped =
                options.bundles() == null ? null : new DiskFileLayer(options.bundles());
        var store =
                new BundleStore(
                        files,
                        shipped,
                        SystemExports.of(loader),
                        environment.metadata(),
                        options.bundleTrust(),
                        environment.clock().wallMillis());
        var host =
                new PluginHost(
                        store,
                        environment.scheduler(),
                        config::plugin,
                        listeners::hold,
                        options.importsDefinitions()
                                ? LifecycleLimits.DEFAULT.withTimeForRecovery()
                                : LifecycleLimits.DEFAULT);
        closings.push(host);
        if (options.bundles() == null) {
            host.addClassPath(loader, options.classPathPlugins());
        }
        host.addBundles();
        return host;
    }

    /** Creates the security services, which write no metadata by themselves. */
    public static BrokerSecurity security(BrokerOptions options, NodeCore node, Closings closings) {
        PluginEnvironment environment = node.environment();
        var security =
                new BrokerSecurity(
                        environment.metadata(),
                        environment.scheduler(),
                        environment.clock(),
                        environment.random(),
                        environment.metrics().kernel(),
                        options.config().anonymous(),
                        new BackgroundThreads("mortise-login"));
        if (ListenerGuard.hasCertificateLogins(options.config())) {
            security.expectExternalLogins();
        }
        node.alarms().add(AlarmKind.AUTHENTICATOR_UNAVAILABLE, () -> security.outages().stream());
        return closings.add(security, BrokerSecurity::close);
    }

    /** Opens the listeners and the plugin host. See {@link #listeners} for {@code passive}. */
    public static NodeCore core(NodeRuntime runtime, Metadata metadata, BooleanSupplier passive)
            throws IOException {
        BrokerOptions options = runtime.options();
        Closings closings = runtime.closings();
        var environment =
                new PluginEnvironment(
                        options.clock(),
                        runtime.scheduler(),
                        runtime.random(),
                        runtime.metrics(),
                        metadata);
        Listeners listeners = listeners(options, runtime.config(), environment, passive, closings);
        PluginHost plugins =
                plugins(
                        options,
                        runtime.config(),
                        environment,
                        runtime.files(),
                        listeners,
                        closings);
        var services = services();
        var alarms = new Alarms(services);
        alarms.add(
                AlarmKind.KEYS_STALE,
                () -> plugins.withStaleKeys().stream().map(NodeParts::staleKeys));
        alarms.add(
                AlarmKind.PLUGIN_FAILED,
                () -> listeners.failingPlugins().stream().map(NodeParts::failingConnections));
        alarms.add(
                AlarmKind.PLUGIN_FAILED,
                () -> plugins.abandonedVersions().entrySet().stream().map(NodeParts::fallback));
        return new NodeCore(
                options.config(),
                environment,
                runtime.files(),
                runtime.memory(),
                listeners,
                plugins,
                alarms,
                services,
                closings);
    }

    /** Creates the optional services of the installed features. */
    public static NodeServices services() {
        List<Class<? extends NodeService>> contracts = new ArrayList<>(List.of(NodeService.class));
        ClusterRoles.find().ifPresent(it -> contracts.add(it.serviceContract()));
        return new NodeServices(contracts);
    }

    private static String failingConnections(String plugin) {
        return "plugin '"
                + plugin
                + "' fails every new connection by an error of its own. The log shows the cause;"
                + " after an upgrade, 'mortise plugin rollback' returns to the previous version";
    }

    /** Omits the cause, which can quote the configuration: the health route needs no login. */
    private static String fallback(Map.Entry<String, String> abandoned) {
        return "plugin '%s' runs its previous version, because %s did not start. 'mortise plugin list' shows the cause"
                .formatted(abandoned.getKey(), abandoned.getValue());
    }

    private static String staleKeys(String plugin) {
        return "plugin '"
                + plugin
                + "' cannot refresh its keys, so it accepts withdrawn keys and refuses new ones."
                + " The log shows the cause";
    }

    public static TenantQuotas quotas(NodeCore node) {
        PluginEnvironment environment = node.environment();
        return node.closings()
                .add(
                        new TenantQuotas(
                                environment.metadata(),
                                environment.clock(),
                                environment.metrics().kernel()),
                        TenantQuotas::close);
    }

    public static DeliveryServices delivery(
            NodeCore node, BrokerTopics topics, BrokerSecurity security, TenantQuotas quotas)
            throws IOException {
        PluginEnvironment environment = node.environment();
        var postings =
                node.closings()
                        .add(
                                new Postings(
                                        topics,
                                        environment.scheduler(),
                                        node.files().below("postings"),
                                        environment.metrics().kernel()),
                                Postings::close);
        return new DeliveryServices(
                topics,
                security,
                environment.clock(),
                environment.scheduler(),
                PooledByteBufAllocator.DEFAULT,
                postings,
                node.memory(),
                quotas::checkStorage);
    }

    public static void registerAuthenticators(NodeCore node, BrokerSecurity security) {
        security.refuseUnknownWhile(
                () ->
                        node.plugins().list().stream()
                                .anyMatch(
                                        it ->
                                                it.kind() == PluginKind.AUTH
                                                        && it.state() == PluginState.FAILED));
        node.plugins()
                .register(
                        new AuthenticatorActivator(
                                node.environment(),
                                security,
                                security.users(),
                                node.listeners(),
                                node.config().anonymous()));
    }

    /** Returns the kinds of plugins for the object store, which are none without its module. */
    public static Set<PluginKind> storeKinds(NodeCore node) {
        return node.services().pluginKinds().contains(PluginKind.REMOTE)
                ? Set.of(PluginKind.REMOTE)
                : Set.of();
    }
}
