// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.spi.LogId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Deletes the logs of deleted partitions, each as soon as both its engine and its directory are
 * available. Thread-safe; may block.
 */
public final class LogDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(LogDeletions.class);

    /** The engine and directory id of a log that awaits deletion. */
    private record Doomed(String engine, String directoryId) {
        static Doomed of(HostedEngine hosted) {
            return new Doomed(hosted.name(), String.valueOf(hosted.directory().id()));
        }
    }

    private final PartitionContext context;
    private final HostedEngines engines;
    private final Placements placements;

    /** The logs whose deletion was deferred because their engine or directory was unavailable. */
    private final Map<LogId, Doomed> waiting = new ConcurrentHashMap<>();

    public LogDeletions(PartitionContext context, HostedEngines engines, Placements placements) {
        this.context = context;
        this.engines = engines;
        this.placements = placements;
    }

    /**
     * Deletes one closed log of a deleted partition. The deletion is deferred if the engine or
     * directory is unavailable.
     */
    public void delete(LogLocation location, LogId id, String engine) {
        PartitionInfo log = location.partition();
        try {
            HostedEngine primary = engines.primary(engine);
            boolean nowhere = primary != null && !primary.onDisk();
            String noted = nowhere ? LogDirectory.PRIMARY : location.directoryId();
            String at = noted == null ? placements.recordedDirectory(log.logId()) : noted;
            waiting.put(id, new Doomed(engine, at));
            HostedEngine hosted = engines.find(engine, at);
            if (hosted != null && waiting.remove(id, Doomed.of(hosted))) {
                deleteNow(hosted, id);
            }
        } catch (IOException e) {
            LOG.error(
                    "{} was deleted, but its log {} remains on disk because its directory cannot be"
                            + " determined",
                    log,
                    id,
                    e);
        }
    }

    /** Schedules the deferred deletions of an engine instance that has become available. */
    public void delete(HostedEngine hosted) {
        for (LogId id : List.copyOf(waiting.keySet())) {
            if (waiting.remove(id, Doomed.of(hosted))) {
                context.scheduler().execute(() -> deleteNow(hosted, id));
            }
        }
    }

    private void deleteNow(HostedEngine hosted, LogId id) {
        try {
            hosted.engine().deleteLog(id);
        } catch (IOException | RuntimeException failed) {
            LOG.warn(
                    "Cannot delete log {}; the deletion will be retried when directory {} returns"
                            + " to service or its engine restarts",
                    id,
                    hosted.directory(),
                    failed);
            waiting.put(id, Doomed.of(hosted));
        }
    }
}
