// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.connector.ProcessorConnector;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads the partitions of a connected sink task round robin and forms batches. Reports their
 * progress to the task's {@link SinkBacklog}. Confined to the task's thread.
 */
final class SinkReaders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SinkReaders.class);

    /** The bytes that are read ahead for a merge, divided among the partitions. */
    private static final int MERGE_BYTES = 4 << 20;

    private static final int MIN_FETCH_BYTES = 16 << 10;

    /** Limits how far a preferred partition can get ahead of the others. */
    private static final int MAX_PREFERRED_RECORDS = 500;

    private final TaskGroup group;
    private final TaskThread thread;
    private final boolean keptHere;
    private final boolean byOffset;
    private final boolean merged;

    /** A processor merges all its inputs, because a later merge cannot reorder its output. */
    private final boolean processor;

    private final SinkSelection selection;
    private final int mostRecords;
    private final long lingerNanos;
    private final List<SinkReader> readers = new ArrayList<>();
    private final Map<SinkPartition, SinkReader> byName = new HashMap<>();
    private final InputLag lag;
    private final SinkBacklog backlog;
    private final List<Registration> registrations = new ArrayList<>();

    /** The groups of readers; see {@link #turnOf}. */
    private final List<PartitionMerge> turns = new ArrayList<>();

    /** The index in {@link #turns} that is read next. */
    private int next;

    private boolean caughtUp;

    /** The gap at which the last batch has ended, or null. */
    private @Nullable InputGapException gap;

    /**
     * Creates an empty set of readers.
     *
     * @param thread woken when new records are available
     * @param keptHere true if the broker stores the positions
     * @param byOffset true if records must be delivered in offset order
     */
    SinkReaders(
            TaskGroup group,
            TaskThread thread,
            SinkBacklog backlog,
            boolean keptHere,
            boolean byOffset) {
        this.backlog = backlog;
        this.group = group;
        this.thread = thread;
        this.keptHere = keptHere;
        this.byOffset = byOffset;
        var connector = (SinkConnector) group.connector();
        this.processor = connector instanceof ProcessorConnector;
        this.merged = processor || connector.replacesRows(group.settings().connector());
        this.lag = new InputLag(processor ? readers : List.of(), group.plugin().clock());
        this.selection = new SinkSelection(group);
        Settings broker = group.settings().broker();
        this.mostRecords = (int) broker.integer(ConnectorSettings.BATCH_RECORDS);
        this.lingerNanos =
                TimeUnit.MILLISECONDS.toNanos(broker.integer(ConnectorSettings.BATCH_LINGER));
    }

    /**
     * Starts reading the given partitions.
     *
     * @param positions the positions to resume from; a partition without one is read from its start
     * @param of the connector's dead letters if the partitions hold them, otherwise null
     * @throws RefusedException if a position from the external system is beyond the end of its log
     */
    List<SinkReader> add(
            List<Partition> partitions,
            Map<SinkPartition, LogPosition> positions,
            @Nullable DeadLetterWriter of) {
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
            LogPosition position = position(partition, positions, of == null);
            var reader =
                    new SinkReader(
                            partition,
                            byOffset || of != null,
                            group.services().scheduler(),
                            position,
                            of,
                            selection,
                            group.readGuard(),
                            fetchBytes);
            reader.checkGaps(it -> pass(partition, it, of == null));
            together.computeIfAbsent(turnOf(reader), _ -> new ArrayList<>()).add(reader);
            added.add(reader);
            readers.add(reader);
            byName.put(reader.name(), reader);
            backlog.track(partition, reader.neededFrom());
            registrations.add(
                    partition.onAdvance(
                            Visibility.COMMITTED, Runnable::run, moved -> thread.wake()));
        }
        for (List<SinkReader> inputs : together.values()) {
            turns.add(
                    new PartitionMerge(
                            inputs,
                            group.services().order(),
                            group.plugin().clock(),
                            processor
                                    ? new TransactionBarrier(inputs, group.backend()::sync)
                                    : null));
        }
        return added;
    }

    private void pass(Partition partition, SinkReader.Gap lost, boolean mayStop) {
        if (lost.damaged()) {
            backlog.passDamaged(partition, lost.from(), lost.to(), mayStop);
        } else {
            backlog.passDeleted(partition, lost.from(), lost.to(), mayStop);
        }
    }

    /** Returns the gap at which the task must stop after the last batch, or null. */
    @Nullable InputGapException gap() {
        return gap;
    }

    /** Returns a key that is equal for the readers that are merged. */
    private Object turnOf(SinkReader reader) {
        if (processor) {
            return group;
        }
        return merged ? reader.name().topic() : reader.name();
    }

    private LogPosition position(
            Partition partition, Map<SinkPartition, LogPosition> positions, boolean stopsAtGaps) {
        SinkPartition name = new SinkPartition(partition.topic().name(), partition.index());
        long first = partition.logStartOffset();
        long end = partition.highWatermark();
        LogPosition position = positions.getOrDefault(name, LogPosition.at(first));
        long wanted = position.offset();
        if (wanted > end && !keptHere) {
            throw new RefusedException(
                    Reason.OFFSET_OUT_OF_RANGE,
                    "%s-%d ends at offset %d, but the external system expects offset %d next"
                                    .formatted(name.topic(), name.partition(), end, wanted)
                            + ": is this another broker, or was the topic deleted and recreated?"
                            + " Pause the connector and change its positions, or remove them in the"
                            + " external system");
        }
        if (wanted > end) {
            LOG.warn(
                    "Connector {}: {} lost records {} to {} in a crash after they were exported;"
                            + " resuming at the end of the log",
                    group.definition().name(),
                    partition.logId(),
                    end,
                    wanted - 1);
            return LogPosition.at(end);
        }
        backlog.passDeleted(
                partition, positions.containsKey(name) ? wanted : null, first, stopsAtGaps);
        return wanted < first ? LogPosition.at(first) : position;
    }

    /** Selects the partition that is read first; any number is valid. */
    void startAt(int turn) {
        next = Math.floorMod(turn, turns.size());
    }

    /** Returns all readers in the order in which they were added. */
    List<SinkReader> all() {
        return readers;
    }

    InputLag lag() {
        return lag;
    }

    /**
     * Reads a batch.
     *
     * @param preferred see {@link io.mortise.spi.connector.Output#prefer}
     */
    SinkBatch gather(long maxBytes, List<SinkPartition> preferred)
            throws RetriableException, IOException {
        lag.beforeRead();
        for (SinkPartition name : preferred) {
            SinkReader reader = byName.get(name);
            var batch = new SinkBatch(Math.min(mostRecords, MAX_PREFERRED_RECORDS), maxBytes);
            try {
                if (reader == null || !reader.takeUnstamped(batch)) {
                    continue;
                }
            } catch (InputGapException e) {
                gap = e;
            }
            caughtUp = false;
            return batch;
        }
        return gatherInTurns(maxBytes);
    }

    /** If the batch is neither empty nor full, waits up to the linger time for more. */
    private SinkBatch gatherInTurns(long maxBytes) throws RetriableException, IOException {
        SinkBatch batch = new SinkBatch(mostRecords, maxBytes);
        fill(batch);
        if (lingerNanos > 0 && !batch.records().isEmpty()) {
            long begun = group.plugin().clock().nanoTime();
            long left = lingerNanos;
            while (left > 0 && gap == null && !batch.full() && !thread.stopping()) {
                thread.await(TimeUnit.NANOSECONDS.toMillis(left) + 1);
                fill(batch);
                left = begun + lingerNanos - group.plugin().clock().nanoTime();
            }
        }
        return batch;
    }

    /** Fills a batch from the partitions round robin, one read at a time. */
    private void fill(SinkBatch batch) throws RetriableException, IOException {
        thread.drainWakes();
        // A transaction that ends during the reads may leave records that they have missed.
        boolean unblocked = readers.stream().noneMatch(SinkReader::hasOpenTransaction);
        int atEnd = 0;
        while (!batch.full() && atEnd < turns.size()) {
            try {
                atEnd = turns.get(next).take(batch) ? 0 : atEnd + 1;
            } catch (InputGapException e) {
                gap = e;
                caughtUp = false;
                return;
            }
            if (!batch.full()) {
                next = (next + 1) % turns.size();
            }
        }
        caughtUp = unblocked && !batch.full() && readers.stream().noneMatch(SinkReader::hasNext);
    }

    /**
     * Returns true if the last batch ended with the last record that was stored when it was read.
     */
    boolean caughtUp() {
        return caughtUp;
    }

    /** Returns what {@link #settle} would return, but changes nothing. Only for offset order. */
    Map<SinkPartition, Position> positionsAfter(@Nullable Map<SinkPartition, Long> safe) {
        Map<SinkPartition, Position> moved = new HashMap<>();
        for (SinkReader reader : readers) {
            LogPosition next = reader.position();
            if (safe == null || reader.settled()) {
                next = reader.afterHanded();
            } else if (safe.containsKey(reader.name())) {
                next = reader.afterHanded(safe.get(reader.name()));
            }
            if (next.compareTo(reader.position()) > 0) {
                moved.put(reader.name(), new Position(next, reader.leaderEpoch(), false));
            }
        }
        return moved;
    }

    /** Returns the first non-empty message of a merge, or else an empty string. */
    String firstMessage(Function<PartitionMerge, String> message) {
        return turns.stream().map(message).filter(it -> !it.isEmpty()).findFirst().orElse("");
    }

    /**
     * Advances the positions past the records that are durable in the external system.
     *
     * @param safe the next offset by partition, or null if all records passed to the task are
     *     durable
     * @return the positions that changed
     */
    Map<SinkPartition, Position> settle(@Nullable Map<SinkPartition, Long> safe) {
        Map<SinkPartition, Position> moved = new HashMap<>();
        for (SinkReader reader : readers) {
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
                backlog.advance(reader.partition(), reader.neededFrom());
            }
        }
        return moved;
    }

    /** Returns true if all records passed to the task are durable in the external system. */
    boolean settled() {
        return readers.stream().allMatch(SinkReader::settled);
    }

    @Override
    public void close() {
        registrations.forEach(Registration::close);
    }
}
