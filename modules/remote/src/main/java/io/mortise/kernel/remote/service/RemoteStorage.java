// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.HostedStorageContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.kernel.remote.SpaceReserve;
import io.mortise.kernel.remote.StoreMonitor;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.tiered.Tier;
import io.mortise.spi.tiered.TierProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Connects a node's logs to the plugins of its object store. Nothing here waits for the store. */
final class RemoteStorage implements PluginActivator<TierProvider> {
    static final Set<PluginKind> PLUGINS = Set.of(PluginKind.REMOTE);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PluginEnvironment environment;
    private final PluginHost plugins;
    private final DiskFileLayer files;
    private final @Nullable String store;
    private final RemoteAccess access;
    private final StoreMonitor monitor;

    RemoteStorage(
            PluginEnvironment environment,
            PluginHost plugins,
            DiskFileLayer files,
            RemoteStorageConfig config) {
        this.environment = environment;
        this.plugins = plugins;
        this.files = files;
        this.store = config.store();
        this.access =
                new RemoteAccess(
                        environment.metadata(),
                        environment.clock(),
                        environment.scheduler(),
                        environment.metrics().kernel(),
                        this::absence);
        this.monitor = new StoreMonitor(access, environment.clock());
    }

    /** Starts the plugins, and probes the store until the result is closed. */
    Registration open(LogHost logs) throws InterruptedException {
        logs.useRemote(access);
        startPlugins();
        var reserve = new SpaceReserve(files);
        return environment
                .scheduler()
                .repeat(
                        () -> {
                            if (isInUse()) {
                                reserve.adjust();
                                monitor.probe();
                            }
                        },
                        PROBE_NANOS);
    }

    void registerActivators() {
        plugins.register(new ObjectStoreActivator(environment, store, access.store()));
        plugins.register(this);
    }

    void startPlugins() throws InterruptedException {
        registerActivators();
        plugins.start(PLUGINS);
    }

    /** Returns true if a store is configured, or should be because it has records. */
    boolean isInUse() {
        return store != null || access.storedBytes() > 0;
    }

    RemoteAccess access() {
        return access;
    }

    StoreMonitor monitor() {
        return monitor;
    }

    /** See {@link StoreMonitor#isClaimedSinceStart}. */
    boolean isClaimedSinceStart(@Nullable ClusterPeers cluster) {
        return cluster != null && monitor.isClaimedSinceStart(cluster.isStoreClaimedByPeer());
    }

    private String absence() {
        if (store == null) {
            return "mortise.yaml has no section remoteStorage";
        }
        String tier = plugins.absence("storage-tiered");
        return tier != null
                ? tier
                : Objects.requireNonNullElse(
                        plugins.absence("storage-" + store),
                        "no running plugin provides the store '" + store + "'");
    }

    /** Returns why no topic can be tiered, or null. */
    @Nullable String obstacle() {
        return store == null ? absence() : null;
    }

    @Override
    public Class<TierProvider> service() {
        return TierProvider.class;
    }

    @Override
    public PluginActivator.ActivePlugin start(PluginScope scope, TierProvider provider)
            throws Exception {
        Tier tier = openTier(scope, provider);
        Registration attached = access.attach(tier);
        return _ -> {
            attached.close();
            tier.close();
        };
    }

    @Override
    public PluginActivator.ActivePlugin startOnTrial(PluginScope scope, TierProvider provider)
            throws IOException {
        Tier tier = openTier(scope, provider);
        return _ -> tier.close();
    }

    private Tier openTier(PluginScope scope, TierProvider provider) throws IOException {
        DiskFileLayer cache = files.below("remote-cache").ownedBy(PluginResources.of(provider));
        return provider.open(
                new HostedStorageContext(scope, environment, cache, cache.root()), access.store());
    }

    @Override
    public List<String> users(String pluginId) {
        return environment.metadata().image().topics().values().stream()
                .filter(it -> pluginId.equals("storage-tiered") && it.hasRemoteRecords())
                .map(it -> "topic '" + it.name() + "'")
                .sorted()
                .toList();
    }

    @Override
    public PluginActivator.RemovalPolicy parting() {
        return PluginActivator.RemovalPolicy.NEVER;
    }
}
