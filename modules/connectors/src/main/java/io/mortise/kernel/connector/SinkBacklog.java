// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the first record that a sink task still needs in each partition, and reports needed
 * records that are deleted or damaged. Only a task that tolerates errors may pass them. Unlike the
 * task's readers, it exists while the task is disconnected. Thread-safe.
 */
final class SinkBacklog implements AutoCloseable {

    private final String connector;
    private final TaskBackend backend;
    private final GapPolicy gaps;
    private final Map<Partition, Entry> entries = new LinkedHashMap<>();

    private final class Entry {
        private final RetentionHold hold;

        /** All earlier records were exported or skipped on purpose. */
        private long neededFrom;

        /** The end of the last range that was reported as deleted. */
        private long reportedEnd;

        private boolean changed = true;

        Entry(Partition partition, long neededFrom) {
            this.neededFrom = neededFrom;
            this.hold = backend.hold(partition, neededFrom, SinkBacklog.this::overtaken);
        }
    }

    SinkBacklog(String connector, TaskBackend backend, GapPolicy gaps) {
        this.backend = backend;
        this.connector = connector;
        this.gaps = gaps;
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
     * Reports the deleted records from a position to the log start, except for those that the task
     * had skipped on purpose.
     *
     * @param position null if the task has none, so that only the tracked offset applies
     * @param mayStop false if the position cannot be set, as that of dead letters
     * @throws InputGapException if there are such records, and the task must stop at them
     */
    synchronized void passDeleted(
            Partition partition, @Nullable Long position, long logStart, boolean mayStop) {
        Entry entry = entries.get(partition);
        long from =
                entry == null
                        ? Objects.requireNonNullElse(position, logStart)
                        : Math.max(Objects.requireNonNullElse(position, 0L), entry.neededFrom);
        if (from < logStart) {
            reportDeleted(partition, from, logStart);
            if (mayStop) {
                gaps.requireTolerated(deleted(partition, from, logStart));
            }
        }
    }

    /**
     * Reports damaged records.
     *
     * @throws InputGapException if the task must stop at them
     */
    void passDamaged(Partition partition, long from, long to, boolean mayStop) {
        InputGap gap = gap(partition, from, to, "are damaged", Long.toString(to));
        if (mayStop) {
            gaps.requireTolerated(gap);
        }
        gaps.report(gap);
    }

    private InputGap deleted(Partition partition, long from, long logStart) {
        return gap(partition, from, logStart, "were deleted before they were exported", "earliest");
    }

    private InputGap gap(Partition partition, long from, long end, String cause, String position) {
        String name = partition.topic().name() + "-" + partition.index();
        return InputGap.ofOffsets(connector, name, from, end, cause, position);
    }

    /** Logs and counts the part of a range that has not been reported before. */
    private void reportDeleted(Partition partition, long from, long logStart) {
        Entry entry = entries.get(partition);
        long first = entry == null ? from : Math.max(from, entry.reportedEnd);
        if (first < logStart) {
            if (entry != null) {
                entry.reportedEnd = logStart;
            }
            gaps.report(deleted(partition, first, logStart));
        }
    }

    private CompletionStage<Void> overtaken(Partition partition, long unusedFrom, long to) {
        passDeleted(partition, null, to, false); // Notifications can arrive out of order.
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
