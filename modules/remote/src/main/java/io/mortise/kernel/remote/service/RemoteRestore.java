// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.metadata.ForeignEpochs;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.node.RemoteService;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.remote.Claims;
import io.mortise.kernel.remote.MonitoredStore;
import io.mortise.kernel.remote.StoreAudit;
import io.mortise.kernel.remote.StoreUnavailableException;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Fetches the newest backup from an object store, without a broker. The store's plugin comes from
 * the release or from its folder of plugins.
 */
final class RemoteRestore {
    private static final String FILE = "remote.backup";

    private RemoteRestore() {}

    /** See {@link RemoteService#fetchBackup}. */
    static RemoteService.FetchedBackup fetch(
            RemoteStorageConfig config,
            PluginEnvironment environment,
            PluginHost plugins,
            DiskFileLayer scratch,
            @Nullable Consumer<BackupSummary> beforeTakeOver)
            throws IOException, InterruptedException {
        String name = config.store();
        try {
            var remote = new RemoteStorage(environment, plugins, scratch, config);
            remote.startPlugins();
            if (plugins.offered().contains("storage-" + name)) {
                plugins.install(plugins.receiveOffered("storage-" + name));
            }
            MonitoredStore store = remote.access().store();
            var backups = new RemoteBackups(store, DiskFileLayer.ownerOnly(scratch.root()));
            String newest = backups.newest();
            BackupSummary summary = backups.download(newest, FILE);
            List<String> missing =
                    new StoreAudit(remote.access(), summary.image())
                            .findMissing(environment.scheduler());
            if (beforeTakeOver == null && !missing.isEmpty()) {
                throw new RefusedException(
                        Reason.REMOTE_UNAVAILABLE,
                        "the backup is intact, but records that it refers to cannot be read:\n"
                                + String.join("\n", missing));
            }
            missing.forEach(
                    it ->
                            LoggerFactory.getLogger(RemoteRestore.class)
                                    .warn(
                                            "Some records will be unreadable after the restore: {}",
                                            it));
            if (beforeTakeOver == null) {
                return new RemoteService.FetchedBackup(
                        scratch.root().resolve(FILE), summary, List.of());
            }
            beforeTakeOver.accept(summary);
            RemoteClaims claims =
                    Claims.claimForRestore(
                            store, environment.random(), environment.clock().wallMillis());
            // Only a backup that is chosen after the claim is certain to keep its objects.
            String chosen = backups.newest();
            if (!chosen.equals(newest)) {
                summary = backups.download(chosen, FILE);
            }
            return new RemoteService.FetchedBackup(
                    scratch.root().resolve(FILE),
                    summary,
                    List.of(
                            claims.toRecord(),
                            ForeignEpochs.afterTakeOver(summary.image(), claims.takeOverEpoch())
                                    .toRecord()));
        } catch (StoreUnavailableException e) {
            throw new RefusedException(Reason.REMOTE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }
}
