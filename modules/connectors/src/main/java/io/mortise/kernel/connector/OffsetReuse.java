// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.util.stream.Collectors.joining;

import io.mortise.kernel.connector.DivergenceCheck.Divergence;
import io.mortise.kernel.connector.SinkPositions.NotedBranches;
import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Protects a sink whose positions are in the broker, but whose external system identifies records
 * by offset, from a log that reuses offsets.
 *
 * <p>The positions alone do not show every loss, because they are stored after the export, and a
 * restore resets them. A sink therefore either uses {@link LogBranches}, or is stopped: after a
 * restore, and if the log ends below the sink's export limit. That limit is durable before the task
 * receives a record that a power cut could remove.
 *
 * <p>An instance covers one connection of a task, and is confined to its thread. Methods block.
 */
final class OffsetReuse {
    private final TaskGroup group;
    private final SinkPositions store;
    private final Map<Partition, Integer> epochs;
    private final Map<SinkPartition, Limit> limits = new HashMap<>();

    /** The offset below which the task may receive records. */
    private record Limit(Partition partition, long offset, int leaderEpoch) {}

    /** Creates the protection for partitions that are read under the given leader epochs. */
    OffsetReuse(TaskGroup group, Map<Partition, Integer> epochs) {
        this.group = group;
        this.store = new SinkPositions(group);
        this.epochs = epochs;
    }

    /**
     * Begins a branch in each partition that was reopened, and returns all when they are durable.
     */
    Map<SinkPartition, LogBranches> branches() throws InterruptedException {
        Map<Partition, NotedBranches> noted = store.notedBranches(epochs.keySet());
        Map<Partition, NotedBranches> changed = new HashMap<>();
        Map<SinkPartition, LogBranches> all = new HashMap<>();
        epochs.forEach(
                (partition, epoch) -> {
                    NotedBranches before = noted.get(partition);
                    LogBranches branches = before == null ? LogBranches.NONE : before.branches();
                    int exported =
                            before == null
                                    ? group.services().assumedExportEpoch(epoch)
                                    : before.leaderEpoch();
                    boolean reopened = exported != epoch;
                    if (reopened) {
                        branches =
                                branches.branchAt(
                                        endOf(partition, exported),
                                        group.plugin().random().nextLong());
                    }
                    if (before == null || reopened) {
                        changed.put(partition, new NotedBranches(branches, epoch));
                    }
                    all.put(DivergenceCheck.name(partition), branches);
                });
        if (!changed.isEmpty()) {
            TaskGroup.await(store.noteBranches(changed));
        }
        return all;
    }

    /**
     * Checks the logs, and carries the export limits over to the current epochs.
     *
     * @throws RefusedException if a log may have lost exported records
     */
    void requireNoLoss() throws InterruptedException {
        Map<Partition, Position> noted = store.notedLimits(epochs.keySet());
        Map<Partition, Position> positions = store.unadjusted(epochs.keySet());
        List<Divergence> diverged = new ArrayList<>();
        List<Limit> current = new ArrayList<>();
        epochs.forEach(
                (partition, epoch) -> {
                    Position position = positions.getOrDefault(partition, new Position(0, epoch));
                    Position limit = noted.getOrDefault(partition, position);
                    long exported = Math.max(limit.next().offset(), position.next().offset());
                    long end = endOf(partition, limit.leaderEpoch());
                    boolean restored = limit.leaderEpoch() <= group.services().restoredEpoch();
                    if (limit.leaderEpoch() < epoch && (restored || end < exported)) {
                        long resume =
                                Math.max(
                                        partition.logStartOffset(),
                                        Math.min(end, position.next().offset()));
                        diverged.add(
                                new Divergence(DivergenceCheck.name(partition), resume, exported));
                    }
                    current.add(new Limit(partition, exported, epoch));
                });
        if (!diverged.isEmpty()) {
            throw new RefusedException(
                    Reason.OFFSET_OUT_OF_RANGE,
                    "a restore, a power cut or a restart of the memory engine may have removed"
                        + " exported records. New records reuse their offsets, and would replace"
                        + " them or be dropped. Pause the connector, give it another destination or"
                        + " move the exported data aside, run 'mortise connector positions "
                            + group.definition().name()
                            + " "
                            + diverged.stream().map(Divergence::option).collect(joining(" "))
                            + "', and resume it");
        }
        storeLimits(current);
    }

    /** Raises the limits of {@link #requireNoLoss} above records that the task will receive. */
    void beforeExport(List<SinkRecord> records) throws InterruptedException {
        Map<SinkPartition, Limit> raised = new HashMap<>();
        for (SinkRecord record : records) {
            var name = new SinkPartition(record.topic(), record.partition());
            Limit limit = raised.getOrDefault(name, limits.get(name));
            if (limit != null
                    && record.offset() >= limit.offset()
                    && limit.partition().topic().durability() != Durability.DISK) {
                raised.put(
                        name,
                        new Limit(limit.partition(), record.offset() + 1, limit.leaderEpoch()));
            }
        }
        storeLimits(List.copyOf(raised.values()));
    }

    private void storeLimits(List<Limit> changed) throws InterruptedException {
        Map<SinkPartition, Position> notes = new HashMap<>();
        for (Limit limit : changed) {
            SinkPartition name = DivergenceCheck.name(limit.partition());
            limits.put(name, limit);
            notes.put(name, new Position(limit.offset(), limit.leaderEpoch()));
        }
        if (!notes.isEmpty()) {
            TaskGroup.await(store.noteEpochs(notes));
        }
    }

    private static long endOf(Partition partition, int leaderEpoch) {
        return Math.max(partition.logStartOffset(), partition.endOffsetOf(leaderEpoch).endOffset());
    }
}
