// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.delivery.LogPosition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.RetentionHold.Policy;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * What a sink's task reads while it is connected: partitions in turn, in batches. What the other
 * system does not have is held against retention. Used by the task's thread.
 */
final class SinkReaders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SinkReaders.class);

    /** The bytes that are read ahead for a merge, divided among the partitions. */
    private static final int MERGE_BYTES = 4 << 20;

    private static final int MIN_FETCH_BYTES = 16 << 10;

    private final TaskGroup group;
    private final TaskThread thread;
    private final boolean keptHere;
    private final boolean byOffset;
    private final boolean merged;
    private final SinkSelection selection;
    private final int mostRecords;
    private final long lingerNanos;
    private final List<SinkReader> readers = new ArrayList<>();

    /** In the order of {@link #readers}. */
    private final List<RetentionHold> holds = new ArrayList<>();

    private final List<Registration> registrations = new ArrayList<>();

    /** One for each topic if partitions are merged, otherwise one for each partition. */
    private final List<PartitionMerge> turns = new ArrayList<>();

    /** Whose turn it is. */
    private int next;

    /**
     * @param thread woken when there is more to read
     * @param keptHere whether the broker keeps the positions
     * @param byOffset whether offsets have to rise
     */
    SinkReaders(TaskGroup group, TaskThread thread, boolean keptHere, boolean byOffset) {
        this.group = group;
        this.thread = thread;
        this.keptHere = keptHere;
        this.byOffset = byOffset;
        var connector = (SinkConnector) group.connector();
        this.merged = connector.replacesRows(group.settings().connector());
        this.selection = new SinkSelection(group);
        Settings broker = group.settings().broker();
        this.mostRecords = (int) broker.integer(ConnectorSettings.BATCH_RECORDS);
        this.lingerNanos =
                TimeUnit.MILLISECONDS.toNanos(broker.integer(ConnectorSettings.BATCH_LINGER));
    }

    /**
     * Begins to read partitions.
     *
     * @param positions where each goes on; from the start where there is none
     * @param of whose dead letters these are; null if they are none
     * @throws RefusedException a position is beyond the end
     */
    List<SinkReader> add(
            List<Partition> partitions,
            Map<SinkPartition, LogPosition> positions,
            @Nullable DeadLetters of) {
        List<SinkReader> added = new ArrayList<>();
        Map<Object, List<SinkReader>> together = new LinkedHashMap<>();
        int fetchBytes =
                merged
                        ? Math.clamp(
                                MERGE_BYTES / partitions.size(),
                                MIN_FETCH_BYTES,
                                SinkReader.FETCH_BYTES)
                        : SinkReader.FETCH_BYTES;
        for (Partition partition : partitions) {
            LogPosition position = position(partition, positions);
            var reader =
                    new SinkReader(
                            partition,
                            byOffset || of != null,
                            group.services().scheduler(),
                            position,
                            of,
                            selection,
                            fetchBytes);
            together.computeIfAbsent(
                            merged ? reader.name().topic() : reader.name(), _ -> new ArrayList<>())
                    .add(reader);
            added.add(reader);
            readers.add(reader);
            holds.add(partition.hold(reader.neededFrom(), Policy.DROP_OLDEST, this::overtaken));
            registrations.add(
                    partition.onAdvance(
                            Visibility.COMMITTED, Runnable::run, moved -> thread.wake()));
        }
        together.values().forEach(it -> turns.add(new PartitionMerge(it)));
        return added;
    }

    private LogPosition position(Partition partition, Map<SinkPartition, LogPosition> positions) {
        SinkPartition name = new SinkPartition(partition.topic().name(), partition.index());
        long first = partition.logStartOffset();
        long end = partition.highWatermark();
        LogPosition position = positions.getOrDefault(name, LogPosition.at(first));
        long wanted = position.offset();
        if (wanted > end && !keptHere) {
            throw new RefusedException(
                    Reason.OFFSET_OUT_OF_RANGE,
                    "%s-%d ends at offset %d, but the other system says that the next is %d"
                                    .formatted(name.topic(), name.partition(), end, wanted)
                            + ": is this another broker, or was the topic deleted and made again?"
                            + " Pause the connector and change its positions, or remove them in the"
                            + " other system");
        }
        if (wanted > end) {
            LOG.warn(
                    "Connector {}: {} lost records {} to {}, which had been carried, in a crash",
                    group.definition().name(),
                    partition.logId(),
                    end,
                    wanted - 1);
            return LogPosition.at(end);
        }
        if (wanted < first) {
            LOG.warn(
                    "Connector {}: {} begins at offset {}, so records {} to {} are gone by"
                            + " retention and never arrive",
                    group.definition().name(),
                    partition.logId(),
                    first,
                    wanted,
                    first - 1);
        }
        return wanted < first ? LogPosition.at(first) : position;
    }

    private CompletionStage<Void> overtaken(Partition partition, long from, long to) {
        LOG.warn(
                "Connector {}: records {} to {} of {} went by retention before they were carried",
                group.definition().name(),
                from,
                to - 1,
                partition.logId());
        return CompletableFuture.completedFuture(null);
    }

    /** Selects the partition that is read first; any number is valid. */
    void startAt(int turn) {
        next = Math.floorMod(turn, turns.size());
    }

    /** All, in the order in which they were added. */
    List<SinkReader> all() {
        return readers;
    }

    /** Reads a batch; waits for more if there is something and the connector is to. */
    SinkBatch gather() throws RetriableException, IOException {
        SinkBatch batch = new SinkBatch(mostRecords);
        fill(batch);
        if (lingerNanos > 0 && !batch.records().isEmpty()) {
            long begun = group.plugin().clock().nanoTime();
            long left = lingerNanos;
            while (left > 0 && !batch.full() && !thread.stopping()) {
                thread.await(TimeUnit.NANOSECONDS.toMillis(left) + 1);
                fill(batch);
                left = begun + lingerNanos - group.plugin().clock().nanoTime();
            }
        }
        return batch;
    }

    /** Each partition in its turn, a read at a time. */
    private void fill(SinkBatch batch) throws RetriableException, IOException {
        thread.drainWakes();
        int atEnd = 0;
        while (!batch.full() && atEnd < turns.size()) {
            atEnd = turns.get(next).take(batch) ? 0 : atEnd + 1;
            if (!batch.full()) {
                next = (next + 1) % turns.size();
            }
        }
    }

    /**
     * Notes what is safe in the other system.
     *
     * @param safe the next offset by partition; null: all that was handed over
     * @return positions that moved
     */
    Map<SinkPartition, Position> settle(@Nullable Map<SinkPartition, Long> safe) {
        Map<SinkPartition, Position> moved = new HashMap<>();
        for (int i = 0; i < readers.size(); i++) {
            SinkReader reader = readers.get(i);
            LogPosition before = reader.position();
            if (safe == null || reader.settled()) {
                reader.allSafe();
            } else if (safe.containsKey(reader.name())) {
                reader.safeUpTo(safe.get(reader.name()));
            }
            if (reader.position().compareTo(before) > 0) {
                moved.put(
                        reader.name(),
                        new Position(reader.position(), reader.leaderEpoch(), !byOffset));
                holds.get(i).moveTo(reader.neededFrom());
            }
        }
        return moved;
    }

    /** Whether the other system has all that was handed over. */
    boolean settled() {
        return readers.stream().allMatch(SinkReader::settled);
    }

    @Override
    public void close() {
        registrations.forEach(Registration::close);
        holds.forEach(Registration::close);
    }
}
