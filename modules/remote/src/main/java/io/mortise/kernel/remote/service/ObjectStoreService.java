// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote.service;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.node.RemoteService;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.kernel.remote.StoreMonitor;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.runtime.DiskFileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Connects a node to its object store, and runs tiering on the active node. */
public final class ObjectStoreService implements RemoteService {
    private static final AlarmKind REMOTE_UNAVAILABLE =
            new AlarmKind(190, "remote-unavailable", "the object store cannot be used");
    private static final AlarmKind REMOTE_FENCED =
            new AlarmKind(200, "remote-fenced", "the object store does not belong to this broker");
    private static final AlarmKind REMOTE_AHEAD =
            new AlarmKind(210, "remote-ahead", "the object store is newer than this broker's data");
    private static final AlarmKind REMOTE_BEHIND =
            new AlarmKind(220, "remote-behind", "the object store is not up to date");

    private volatile @Nullable RemoteStorage storage;
    private volatile @Nullable TierService tiering;

    @Override
    public int order() {
        return 20;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(REMOTE_UNAVAILABLE, REMOTE_FENCED, REMOTE_AHEAD, REMOTE_BEHIND);
    }

    @Override
    public Set<PluginKind> pluginKinds() {
        return RemoteStorage.PLUGINS;
    }

    @Override
    public void open(NodeCore node, LogHost logs) throws InterruptedException {
        var opened =
                new RemoteStorage(
                        node.environment(),
                        node.plugins(),
                        node.files(),
                        node.config().remoteStorage());
        storage = opened;
        node.closings().push(opened.open(logs));
        StoreMonitor monitor = opened.monitor();
        node.alarms().add(REMOTE_UNAVAILABLE, () -> Stream.ofNullable(monitor.unavailable()));
        node.alarms().add(REMOTE_FENCED, () -> Stream.ofNullable(monitor.fenced()));
        node.alarms().add(REMOTE_AHEAD, () -> Stream.ofNullable(monitor.ahead()));
        node.alarms().add(REMOTE_BEHIND, () -> Stream.ofNullable(monitor.behind()));
    }

    @Override
    public void activate(ActiveNode node) {
        tiering = new ActiveTier(node, requireNonNull(storage)).start(node.admin());
    }

    @Override
    public void openBrokerNode(BrokerNode node) {
        NodeCore core = node.core();
        var opened =
                new RemoteStorage(
                        core.environment(),
                        core.plugins(),
                        core.files(),
                        core.config().remoteStorage());
        storage = opened;
        opened.registerActivators();
    }

    public RemoteAccess access() {
        return requireNonNull(storage).access();
    }

    /** Returns the tasks of the active node, or null if it has no object store. */
    public @Nullable TierService tiering() {
        return tiering;
    }

    @Override
    public @Nullable String tieringObstacle() {
        return requireNonNull(storage).obstacle();
    }

    @Override
    public long seenEpoch() {
        return requireNonNull(storage).monitor().seenEpoch();
    }

    @Override
    public boolean isClaimedSinceStart(ClusterPeers cluster) {
        return requireNonNull(storage).isClaimedSinceStart(cluster);
    }

    @Override
    public FetchedBackup fetchBackup(
            RemoteStorageConfig config,
            PluginEnvironment environment,
            PluginHost plugins,
            DiskFileLayer scratch,
            @Nullable Consumer<BackupSummary> beforeTakeOver)
            throws IOException, InterruptedException {
        return RemoteRestore.fetch(config, environment, plugins, scratch, beforeTakeOver);
    }
}
