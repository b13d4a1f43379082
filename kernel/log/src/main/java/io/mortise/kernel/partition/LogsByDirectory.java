// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.HostedEngine;
import io.mortise.kernel.partition.engine.HostedEngines;
import io.mortise.kernel.partition.engine.LogDeletions;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Maps directories to their partitions, and reopens engines and partitions when a directory returns
 * to service. Thread-safe.
 */
final class LogsByDirectory implements Directories.Listener {
    private final PartitionContext context;
    private final Collection<PartitionLog> logs;
    private final HostedEngines engines;
    private final LogDeletions doomed;
    private final Consumer<HostedEngine> came;

    /**
     * Creates the mapping.
     *
     * @param logs a live view of the host's logs
     * @param came called for each engine instance that is opened in a directory
     */
    LogsByDirectory(
            PartitionContext context,
            Collection<PartitionLog> logs,
            HostedEngines engines,
            LogDeletions doomed,
            Consumer<HostedEngine> came) {
        this.context = context;
        this.logs = logs;
        this.engines = engines;
        this.doomed = doomed;
        this.came = came;
    }

    @Override
    public void openEngines(LogDirectory directory) throws IOException {
        engines.openIn(directory).forEach(came);
    }

    @Override
    public void onOnline(LogDirectory directory) {
        engines.inDirectory(directory).forEach(doomed::delete);
        engines.inDirectory(directory).forEach(it -> it.writer().disk().forgetFailure());
        for (PartitionLog log : logs) {
            if (Objects.equals(log.directoryId(), directory.id())) {
                context.scheduler().execute(log.control()::retry);
            }
        }
    }

    @Override
    public int partitions(LogDirectory directory) {
        return in(directory).size();
    }

    /**
     * Describes each directory that is out of service and why, including directories that
     * partitions refer to but that are no longer configured.
     */
    List<String> outOfService() {
        Map<String, Integer> homeless = new TreeMap<>();
        if (context.references().hasDirectory(context.directories()::isUnknown)) {
            for (PartitionLog log : logs) {
                String at = log.directoryId();
                if (at != null && context.directories().isUnknown(at)) {
                    homeless.merge(at, 1, Integer::sum);
                }
            }
        }
        List<String> all = new ArrayList<>();
        for (LogDirectory directory : context.directories().all()) {
            Refusal offline = directory.offline();
            if (offline != null) {
                all.add(offline.message() + " (" + in(directory).size() + " partitions)");
            }
        }
        homeless.forEach(
                (id, count) ->
                        all.add(
                                context.directories().unavailableReason(id).message()
                                        + " ("
                                        + count
                                        + " partitions)"));
        return all;
    }

    /** Returns the partitions in a directory that are open or waiting to be opened. */
    List<Partition> in(LogDirectory directory) {
        List<Partition> kept = new ArrayList<>();
        String id = context.directories().idOf(directory);
        for (PartitionLog log : logs) {
            if (id != null && id.equals(log.directoryId())) {
                kept.add(log);
            }
        }
        return kept;
    }
}
