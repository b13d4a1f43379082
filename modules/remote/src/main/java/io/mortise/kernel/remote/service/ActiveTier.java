// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.backup.BackupSource;
import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.metadata.BackupGaps;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.remote.PackEpochs;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.kernel.remote.StoreMonitor;
import io.mortise.kernel.remote.TierEnvironment;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.LogId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts the tasks and routes of the object store on the active node, and supplies their backups.
 */
final class ActiveTier implements TierEnvironment.Owner {
    private static final int MAX_UPLOAD_BYTES = 32 << 20;
    private static final int MAX_TOPIC_WARNINGS = 20;

    private final ActiveNode node;
    private final RemoteStorage remote;
    private final RemoteStorageConfig config;

    private volatile @Nullable Long lastBackupMillis;
    private volatile BackupGaps gaps = BackupGaps.NONE;

    ActiveTier(ActiveNode node, RemoteStorage remote) {
        this.node = node;
        this.remote = remote;
        this.config = node.core().config().remoteStorage();
    }

    /** Returns the running tasks, or null if the broker has no object store. */
    @Nullable TierService start(AdminRouter router) {
        if (!remote.isInUse() && packedBytes() == 0) {
            RemoteRoutes.add(router, node.topics(), null, Map::of, () -> null);
            return null;
        }
        PluginEnvironment environment = node.core().environment();
        RemoteAccess access = remote.access();
        var service =
                new TierService(
                        new TierEnvironment(
                                access,
                                node.logs(),
                                node.partitions(),
                                environment.clock(),
                                environment.scheduler(),
                                environment.random(),
                                TimeUnit.SECONDS.toNanos(config.cycleSeconds()),
                                Math.clamp(
                                        Runtime.getRuntime().maxMemory() / 12,
                                        MAX_UPLOAD_BYTES / 3,
                                        MAX_UPLOAD_BYTES),
                                this));
        remote.monitor().activate(service);
        Metrics metrics = environment.metrics().kernel();
        metrics.gauge(
                "mortise_remote_stored_bytes",
                "Size of the records in the object store",
                access::storedBytes);
        metrics.gauge(
                "mortise_remote_upload_lag_bytes",
                "Size of the records of tiered topics that are not uploaded",
                this::uploadLagBytes);
        metrics.gauge(
                "mortise_remote_packed_bytes",
                "Size of the records that are read from packs",
                this::packedBytes);
        metrics.gauge(
                "mortise_remote_backup_omitted_records",
                "Packed or pending records that the last backup in the object store lacks",
                () -> gaps.records());
        for (WritePath path : List.of(WritePath.STORE, WritePath.JOURNAL)) {
            metrics.gauge(
                    "mortise_remote_producers_slowed",
                    "1 while the producers of a write path are slowed because the rewriting is"
                            + " behind",
                    () -> service.slows(path) ? 1 : 0,
                    "path",
                    path.name().toLowerCase(Locale.ROOT));
        }
        RemoteRoutes.add(
                router,
                node.topics(),
                service,
                () -> status(service),
                () -> gapWarnings().findFirst().orElse(null));
        return node.core().closings().add(service, TierService::close);
    }

    private long packedBytes() {
        return node.logs().tieredLogs().stream().mapToLong(TieredLog::packedBytes).sum();
    }

    private long uploadLagBytes() {
        return node.logs().tieredLogs().stream().mapToLong(TieredLog::uploadLagBytes).sum();
    }

    private Stream<String> gapWarnings() {
        BackupGaps last = gaps;
        return last.records() == 0
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(
                                "the last backup lacks %d records; 'mortise backup verify --remote' names them all"
                                        .formatted(last.records())),
                        last.ranges().stream()
                                .limit(MAX_TOPIC_WARNINGS)
                                .map(it -> "not in the backup: " + it));
    }

    private Object status(TierService service) {
        StoreMonitor.Condition condition = remote.monitor().condition();
        Map<String, @Nullable Object> status = new LinkedHashMap<>();
        status.put("store", config.store());
        status.put("state", condition.state());
        status.put("reason", condition.reason());
        var ofTopics =
                node.topics().all().stream()
                        .map(BrokerTopic::retentionWarning)
                        .filter(Objects::nonNull)
                        .sorted()
                        .limit(MAX_TOPIC_WARNINGS);
        status.put(
                "warnings",
                Stream.of(condition.warnings().stream(), gapWarnings(), ofTopics)
                        .flatMap(it -> it)
                        .toList());
        status.put("remoteBytes", remote.access().storedBytes());
        status.put("packedBytes", packedBytes());
        status.put("uploadLagBytes", uploadLagBytes());
        status.put("lastBackupTimestamp", lastBackupMillis);
        status.put("graceEndTimestamp", service.graceEndMillis());
        status.put("sparedBytes", service.packAdmission().sparedBytes());
        status.put(
                "sparedEndTimestamp",
                PackEpochs.sparedEndMillis(
                        node.core().environment().metadata().image(),
                        node.core().environment().clock().wallMillis()));
        return status;
    }

    @Override
    public boolean isRecovered() {
        return node.recovered().getAsBoolean();
    }

    @Override
    public boolean isFailover() {
        return remote.isClaimedSinceStart(node.cluster());
    }

    @Override
    public long recoveryOffset(LogId log) {
        return node.sessions().recoveryOffset(log);
    }

    @Override
    public Map<Integer, Long> epochsOfVoters() {
        ClusterPeers cluster = node.cluster();
        return cluster == null ? Map.of() : cluster.remoteEpochs();
    }

    @Override
    public long backupVersion() {
        if (!config.backups()) {
            return 0;
        }
        if (gaps.records() > 0) {
            return node.core().environment().clock().nanoTime(); // The next one may be complete.
        }
        long offsets = 0;
        for (BrokerTopic topic : node.topics().all()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                Partition partition = topic.partition(i);
                offsets += partition == null ? 0 : partition.highWatermark();
            }
        }
        return Long.reverse(node.core().environment().metadata().image().version()) ^ offsets;
    }

    @Override
    public CompletionStage<?> backUp(long epoch) throws IOException {
        if (config.backups()) {
            BackupSource now = node.backups().now();
            gaps =
                    new RemoteBackups(
                                    remote.access().store(),
                                    DiskFileLayer.ownerOnly(
                                            node.core().files().below("remote-backup").root()))
                            .upload(now, epoch, node.core().environment().random().nextLong());
            lastBackupMillis = now.about().createdMillis();
        }
        return CompletableFuture.completedFuture(true);
    }
}
