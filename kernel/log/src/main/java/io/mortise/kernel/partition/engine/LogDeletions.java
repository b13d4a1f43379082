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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Deletes the logs of deleted partitions, each as soon as both its engine and its directory are
 * available. Thread-safe; may block.
 */
public final class LogDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(LogDeletions.class);

    /** A log that awaits deletion. During a move, two engines have a log with the same id. */
    private record Doomed(LogId id, String engine, String directoryId) {
        static Doomed of(LogId id, HostedEngine hosted) {
            return new Doomed(id, hosted.name(), String.valueOf(hosted.directory().id()));
        }
    }

    private final PartitionContext context;
    private final HostedEngines engines;
    private final Placements placements;

    /** The logs whose deletion was deferred because their engine or directory was unavailable. */
    private final Set<Doomed> waiting = ConcurrentHashMap.newKeySet();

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
            waiting.add(new Doomed(id, engine, at));
            HostedEngine hosted = engines.find(engine, at);
            if (hosted != null && waiting.remove(Doomed.of(id, hosted))) {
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
        for (Doomed one : List.copyOf(waiting)) {
            LogId id = one.id();
            if (waiting.remove(Doomed.of(id, hosted))) {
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
            waiting.add(Doomed.of(id, hosted));
        }
    }
}
