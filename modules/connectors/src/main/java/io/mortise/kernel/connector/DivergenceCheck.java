// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the positions in an external system that lie behind records which the log has lost, by a
 * restore, a power cut or a restart of the memory engine. New records reuse those offsets, so a
 * sink that resumed from such a position would skip them.
 *
 * <p>The external system stores plain offsets. The broker therefore stores each partition's leader
 * epoch durably before the task receives a record under that epoch. All exported records then
 * belong to the stored epoch or an earlier one, so a position cannot be beyond the end of that
 * epoch unless records were lost. A log that loses records always continues under a new epoch. A
 * restore resets the stored epoch to one that ends no later than the backup, so the result may then
 * be too early, which repeats records, but never too late.
 *
 * <p>An instance covers one connection of a task, and is confined to its thread.
 */
final class DivergenceCheck {
    private final SinkPositions store;
    private final ConnectorServices services;

    /** The leader epochs under which the task may read. Empty below the required feature level. */
    private final Map<Partition, Integer> epochs = new LinkedHashMap<>();

    /**
     * A range of exported records that the log has lost.
     *
     * @param offset the first offset at which the log may differ from what was exported
     * @param position the next offset according to the external system
     */
    record Divergence(SinkPartition partition, long offset, long position) {
        String describe() {
            return "%s-%d lost records %d to %d after they were exported"
                    .formatted(partition.topic(), partition.partition(), offset, position - 1);
        }

        /** Returns the option of {@code connector positions} that resumes at the divergence. */
        String option() {
            return "--set " + partition.topic() + "-" + partition.partition() + "=" + offset;
        }
    }

    DivergenceCheck(TaskGroup group, List<Partition> partitions) {
        this.store = new SinkPositions(group);
        this.services = group.services();
        partitions.forEach(it -> epochs.put(it, it.leaderEpoch()));
    }

    /** Returns the leader epochs that {@link #requireSameEpochs} enforces. */
    Map<Partition, Integer> epochs() {
        return epochs;
    }

    /**
     * Stores the epochs of the partitions that have none. Called before the task connects, so that
     * a backup has them even if the external system was never reached before it. Blocks.
     */
    void storeMissingEpochs() throws InterruptedException {
        storeEpochs(false);
    }

    /** Stores the current epochs. The external positions must be correct by now. Blocks. */
    void storeCurrentEpochs() throws InterruptedException {
        storeEpochs(true);
    }

    private void storeEpochs(boolean replace) throws InterruptedException {
        Map<Partition, Integer> stored = store.notedEpochs(epochs.keySet());
        Map<SinkPartition, Position> changed = new HashMap<>();
        epochs.forEach(
                (partition, epoch) -> {
                    Integer before = stored.get(partition);
                    if (before == null || (replace && !before.equals(epoch))) {
                        int noted = replace ? epoch : services.assumedExportEpoch(epoch);
                        changed.put(name(partition), new Position(0, noted));
                    }
                });
        if (!changed.isEmpty()) {
            TaskGroup.await(store.noteEpochs(changed));
        }
    }

    /** Compares the next offsets of the external system with the logs. */
    List<Divergence> find(Map<SinkPartition, Long> positions) {
        Map<Partition, Integer> stored = store.notedEpochs(epochs.keySet());
        List<Divergence> found = new ArrayList<>();
        epochs.forEach(
                (partition, epoch) -> {
                    int exported = stored.getOrDefault(partition, epoch);
                    long end = partition.endOffsetOf(exported).endOffset();
                    long position = positions.getOrDefault(name(partition), 0L);
                    if (exported < epoch && end >= 0 && end < position) {
                        found.add(new Divergence(name(partition), end, position));
                    }
                });
        return found;
    }

    /**
     * Called between reading records and passing them to the task.
     *
     * @throws RefusedException if a log was reopened, so that the task must connect again
     */
    void requireSameEpochs() {
        epochs.forEach(
                (partition, epoch) -> {
                    if (partition.leaderEpoch() != epoch) {
                        throw new RefusedException(
                                Reason.NOT_READY,
                                "%s-%d was reopened, so its position is checked again"
                                        .formatted(partition.topic().name(), partition.index()));
                    }
                });
    }

    static SinkPartition name(Partition partition) {
        return new SinkPartition(partition.topic().name(), partition.index());
    }
}
