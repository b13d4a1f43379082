// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the first record that a sink task still needs in each partition, and reports needed
 * records that are deleted. Unlike the task's readers, it exists while the task is disconnected.
 * Thread-safe.
 */
final class SinkBacklog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SinkBacklog.class);

    private final String connector;
    private final TaskBackend backend;
    private final TaskCounts counts;
    private final Map<Partition, Entry> entries = new LinkedHashMap<>();

    private final class Entry {
        private final RetentionHold hold;

        /** All earlier records were exported, skipped on purpose, or reported as lost. */
        private long neededFrom;

        private boolean changed = true;

        Entry(Partition partition, long neededFrom) {
            this.neededFrom = neededFrom;
            this.hold = backend.hold(partition, neededFrom, SinkBacklog.this::overtaken);
        }
    }

    SinkBacklog(String connector, TaskBackend backend, TaskCounts counts) {
        this.backend = backend;
        this.connector = connector;
        this.counts = counts;
    }

    /** Forgets all other partitions, and returns those that are not tracked yet. */
    synchronized List<Partition> retain(Collection<Partition> partitions) {
        var others = new HashMap<>(entries);
        partitions.forEach(others::remove);
        others.keySet().forEach(it -> entries.remove(it).hold.close());
        return partitions.stream().filter(it -> !entries.containsKey(it)).toList();
    }

    /** Tracks a partition from an offset, which may be lower than before. */
    synchronized void track(Partition partition, long neededFrom) {
        Entry replaced = entries.put(partition, new Entry(partition, neededFrom));
        if (replaced != null) {
            replaced.hold.close();
        }
    }

    /** Records that the task no longer needs the records before an offset. */
    synchronized void advance(Partition partition, long neededFrom) {
        Entry entry = entries.get(partition);
        if (entry != null && neededFrom > entry.neededFrom) {
            entry.neededFrom = neededFrom;
            entry.changed = true;
            entry.hold.moveTo(neededFrom);
        }
    }

    /**
     * Reports that the records from the task's position to the log start are gone, except for those
     * that were reported before or that the task had skipped.
     */
    synchronized void reportGap(Partition partition, long position, long logStart) {
        Entry entry = entries.get(partition);
        long from = entry == null ? position : Math.max(position, entry.neededFrom);
        if (from < logStart) {
            advance(partition, logStart);
            counts.overtaken(logStart - from);
            LOG.warn(
                    "Connector {}: records {} to {} of {} were deleted by retention before they"
                            + " were exported",
                    connector,
                    from,
                    logStart - 1,
                    partition.logId());
        }
    }

    /**
     * Like {@link #reportGap}, from the tracked offset. Ignores a partition that is not tracked.
     */
    synchronized void reportDeleted(Partition partition, long logStart) {
        if (entries.containsKey(partition)) {
            reportGap(partition, 0, logStart);
        }
    }

    private CompletionStage<Void> overtaken(Partition partition, long unusedFrom, long to) {
        reportDeleted(partition, to); // Notifications can arrive out of order.
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the offsets that have changed since the last call. */
    synchronized Map<SinkPartition, Position> takeChanges() {
        Map<SinkPartition, Position> changes = new HashMap<>();
        entries.forEach(
                (partition, entry) -> {
                    if (entry.changed) {
                        entry.changed = false;
                        changes.put(
                                new SinkPartition(partition.topic().name(), partition.index()),
                                new Position(entry.neededFrom, partition.leaderEpoch()));
                    }
                });
        return changes;
    }

    /** Returns the lag of the tracked partitions, except for the given ones. */
    synchronized List<PartitionLag> lagExcept(Collection<Partition> excluded) {
        List<PartitionLag> lags = new ArrayList<>();
        entries.forEach(
                (partition, entry) -> {
                    if (!excluded.contains(partition)) {
                        long from = Math.max(entry.neededFrom, partition.logStartOffset());
                        long lag = Math.max(0, partition.lastStableOffset() - from);
                        lags.add(
                                new PartitionLag(
                                        partition.topic().name(), partition.index(), from, lag));
                    }
                });
        return lags;
    }

    /** Releases the retention holds. The lag remains available. */
    @Override
    public synchronized void close() {
        entries.values().forEach(it -> it.hold.close());
    }
}
