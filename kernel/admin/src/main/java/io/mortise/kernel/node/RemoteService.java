// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.runtime.DiskFileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The service that provides the object store. */
public interface RemoteService extends NodeService {
    /**
     * A validated backup.
     *
     * @param records the restore must commit these
     */
    record FetchedBackup(Path file, BackupSummary summary, List<MetadataRecord> records) {}

    /** Returns why no topic can be tiered, or null. */
    @Nullable String tieringObstacle();

    /**
     * Returns the epoch of the newest claim of the cluster that this node has seen in its store.
     */
    long seenEpoch();

    /** Returns true if the cluster has claimed the store since this node was opened. */
    boolean isClaimedSinceStart(ClusterPeers cluster);

    /**
     * Downloads the newest backup without a running node. Blocks.
     *
     * @param scratch an empty folder for the backup
     * @param beforeTakeOver null to leave the store unchanged; otherwise it may refuse the backup
     *     before the store's owner is fenced
     */
    FetchedBackup fetchBackup(
            RemoteStorageConfig config,
            PluginEnvironment environment,
            PluginHost plugins,
            DiskFileLayer scratch,
            @Nullable Consumer<BackupSummary> beforeTakeOver)
            throws IOException, InterruptedException;
}
