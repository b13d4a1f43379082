// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.SinkConversion;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The main loop of a sink task: reads committed records, passes them to the plugin in batches, and
 * advances the positions past the durable ones. The broker stores the positions unless the external
 * system does.
 */
final class SinkWork implements TaskThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(SinkWork.class);
    private static final long LOOK_AGAIN_MILLIS = 1_000;

    private final TaskGroup group;
    private final ConnectorDefinition definition;
    private final HostedTaskContext context;
    private final TaskThread thread;
    private final @Nullable DeadLetterWriter letters;
    private final SinkProgress progress;
    private final SinkAccounting accounting;
    private final SinkTask task;
    private final SinkConversion conversion;
    private final SinkAssignment share;

    /** The positions in the broker, or null if the external system stores them. */
    private final @Nullable SinkPositions kept;

    private final @Nullable PositionWriter keeper;

    private final boolean byOffset;
    private final boolean replacesRows;

    /** True if the records of one row can have different keys. */
    private final boolean rowsFromValues;

    private SinkReaders readers;

    /**
     * The records of the current or failed call. After a failure, only the positions show which of
     * them were written.
     */
    private List<SinkRecord> inDoubt = List.of();

    private long lookedNanos;

    /** Rotates the first partition, so that a rate limit does not starve the others. */
    private int partialWrites;

    SinkWork(
            TaskGroup group,
            SinkConnector connector,
            HostedTaskContext context,
            TaskThread thread,
            @Nullable DeadLetterWriter letters,
            SinkProgress progress) {
        this.group = group;
        this.definition = group.definition();
        this.context = context;
        this.thread = thread;
        this.letters = letters;
        this.progress = progress;
        this.accounting = new SinkAccounting(progress);
        this.replacesRows = connector.replacesRows(context.settings());
        Conversion steps = group.conversion();
        this.rowsFromValues =
                connector.needsWholeTopics(context.settings())
                        || (replacesRows && steps.takesKeyFromValue());
        this.share =
                new SinkAssignment(
                        group.sinkTopics(), context.index(), context.count(), rowsFromValues);
        this.kept = connector.keepsPositions(context.settings()) ? null : new SinkPositions(group);
        this.keeper =
                kept == null ? null : new PositionWriter(kept, definition.name(), context.epoch());
        this.byOffset = kept == null || connector.needsOffsetOrder(context.settings());
        this.readers = new SinkReaders(group, thread, kept != null, byOffset);
        Settings broker = group.settings().broker();
        this.conversion =
                new SinkConversion(steps, broker.text(ConnectorSettings.TOLERANCE).equals("all"));
        this.task = connector.task(context);
    }

    @Override
    public void run() throws Exception {
        SinkAssignment.Found found = share.look();
        while (found.opening() || found.partitions().isEmpty()) {
            if (thread.stopping()) {
                return;
            }
            thread.lacks(found.lacking());
            if (!found.opening() && found.lacking().isEmpty()) {
                thread.running(); // There are more tasks than partitions.
            } else {
                thread.waiting();
            }
            thread.await(LOOK_AGAIN_MILLIS);
            found = share.look();
        }
        thread.lacks(found.lacking());
        try {
            carry(found.partitions());
        } catch (RetriableException e) {
            throw e;
        } catch (Exception e) {
            if (kept == null && !inDoubt.isEmpty() && !thread.stopping()) {
                lookHowFar(found.partitions());
            }
            throw e;
        } finally {
            finishPositions();
        }
    }

    private void finishPositions() throws Exception {
        if (keeper != null) {
            thread.call(keeper::finish);
        }
    }

    @Override
    public void disconnect() {
        task.stop();
    }

    @Override
    public void close() {
        task.close();
    }

    private void carry(List<Partition> partitions) throws Exception {
        Map<SinkPartition, LogPosition> positions = begin(partitions);
        Replay replay = progress.replay();
        try (SinkReaders opened = new SinkReaders(group, thread, kept != null, byOffset)) {
            readers = opened;
            List<SinkReader> dead =
                    replay == null
                            ? List.of()
                            : opened.add(replay.partitions(), positions, letters);
            opened.add(partitions, positions, null);
            opened.startAt(partialWrites);
            accounting.discardBuffered();
            progress.reads(opened.all());
            context.reads(opened.all());
            thread.running();
            var orderCheck = new RowOrderCheck(this::rowKey, rowsFromValues);
            while (!thread.stopping() && progress.replay() == replay && isAll(partitions)) {
                boolean moved = step(replay != null, orderCheck);
                if (replay != null && replay.over(dead)) {
                    progress.replayed(replay);
                } else if (!moved) {
                    finishPositions();
                    thread.await(LOOK_AGAIN_MILLIS);
                }
            }
            settle(thread.call(task::finish));
            if (kept == null && replacesRows && !dead.isEmpty()) {
                storePositions(dead);
            }
        }
    }

    /**
     * Moves the external system's positions past the dead letters that the task did not receive.
     */
    private void storePositions(List<SinkReader> dead) throws Exception {
        Map<SinkPartition, Long> next = new HashMap<>();
        dead.forEach(reader -> next.put(reader.name(), reader.position().offset()));
        thread.call(
                () -> {
                    task.moveTo(next);
                    return true;
                });
    }

    private List<SinkRecord> withoutSuperseded(List<SinkRecord> records) throws Exception {
        if (!replacesRows || letters == null) {
            return records;
        }
        var superseded = new SupersededLetters(group, this::rowKey);
        return thread.call(() -> superseded.reject(records, letters, progress.rejected()));
    }

    private @Nullable Object rowKey(SinkRecord record) {
        return conversion.rowKey(task, record);
    }

    /** Reports the first sign that a row may end with an older value. */
    private void checkOrder(RowOrderCheck check, List<OrderedRecord> merged) throws Exception {
        if (merged.isEmpty() || progress.hasOrderWarning()) {
            return;
        }
        // SupersededLetters checks the dead letters.
        List<OrderedRecord> originals =
                merged.stream()
                        .filter(it -> it.record().origin().equals(it.record().topic()))
                        .toList();
        String overflow = readers.firstMessage(PartitionMerge::overflowWarning);
        String warning = overflow.isEmpty() ? thread.call(() -> check.check(originals)) : overflow;
        if (!warning.isEmpty()) {
            LOG.warn("Connector {}: {}", definition.name(), warning);
            progress.orderWarning(warning);
        }
    }

    /** Starts the plugin's task and returns the positions to resume from. */
    private Map<SinkPartition, LogPosition> begin(List<Partition> partitions) throws Exception {
        List<SinkPartition> names =
                partitions.stream()
                        .map(it -> new SinkPartition(it.topic().name(), it.index()))
                        .toList();
        Map<SinkPartition, Long> theirs = thread.call(() -> task.start(names));
        if (kept == null) {
            thread.call(
                    () ->
                            TaskGroup.await(
                                    new SinkPositions(group)
                                            .requireSameTopics(partitions, theirs)));
        }
        Map<SinkPartition, LogPosition> positions =
                new HashMap<>(kept == null ? Map.of() : kept.resume(partitions, byOffset));
        theirs.forEach((partition, next) -> positions.put(partition, LogPosition.at(next)));
        count(SinkPositions.offsets(positions));
        return positions;
    }

    /** Returns true if the task's partitions are unchanged. Checks at most once per second. */
    private boolean isAll(List<Partition> partitions) {
        long now = context.plugin().clock().nanoTime();
        if (now - lookedNanos < TimeUnit.MILLISECONDS.toNanos(LOOK_AGAIN_MILLIS)) {
            return true;
        }
        lookedNanos = now;
        return share.look().partitions().equals(partitions);
    }

    /** Writes and flushes up to one batch. Returns false if there was no progress. */
    private boolean step(boolean replaying, RowOrderCheck orderCheck) throws Exception {
        SinkBatch batch = readers.gather();
        progress.delay(readers.firstMessage(PartitionMerge::delay));
        checkOrder(orderCheck, batch.merged());
        List<SinkRecord> records = batch.records();
        if (!records.isEmpty()) {
            inDoubt = replaying ? withoutSuperseded(records) : records;
            if (!inDoubt.isEmpty()) {
                put(inDoubt);
            }
        }
        Map<SinkPartition, Long> safe = thread.call(task::flush);
        if (safe == null) {
            accounting.stored(inDoubt);
        } else {
            accounting.buffered(inDoubt);
        }
        inDoubt = List.of();
        boolean moved = settle(safe);
        if (moved || readers.settled()) {
            thread.succeeded();
        }
        return moved || !records.isEmpty();
    }

    private void put(List<SinkRecord> records) throws Exception {
        try {
            thread.call(
                    () -> {
                        conversion.put(task, records, accounting);
                        return true;
                    });
        } catch (PartialWriteException e) {
            partialWrites++;
            if (settleBefore(e.firstUnwritten(), records)) {
                thread.succeeded();
            }
            throw e;
        } catch (RejectedRecordException e) {
            SinkRecord stopped = e.rejected().source();
            settleBefore(stopped, records);
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "record "
                            + stopped.topic()
                            + "-"
                            + stopped.partition()
                            + " offset "
                            + stopped.offset()
                            + ": "
                            + e.rejected().why()
                            + " (errors.tolerance is none; correct the cause, then restart the"
                            + " connector)");
        }
    }

    /** Settles the records of a batch that precede one record. Returns true if a position moved. */
    private boolean settleBefore(SinkRecord record, List<SinkRecord> records) throws Exception {
        inDoubt = List.of();
        Map<SinkPartition, Long> positions = new HashMap<>();
        for (int i = 0; i < records.size(); i++) {
            SinkRecord each = records.get(i);
            if (each.offset() == record.offset() && partition(each).equals(partition(record))) {
                accounting.stored(records.subList(0, i));
                return settle(positions);
            }
            positions.put(partition(each), each.offset() + 1);
        }
        return false;
    }

    private static SinkPartition partition(SinkRecord record) {
        return new SinkPartition(record.topic(), record.partition());
    }

    /**
     * Advances the positions past the durable records.
     *
     * @param safe the result of {@link SinkTask#flush}
     * @return true if a position advanced
     */
    private boolean settle(@Nullable Map<SinkPartition, Long> safe) throws Exception {
        Map<SinkPartition, Position> moved = readers.settle(safe);
        accounting.settle(readers.all());
        if (keeper != null) {
            moved.forEach(keeper::moved);
            keeper.write();
        }
        return !moved.isEmpty();
    }

    /** Counts the records that a failed call wrote before it failed. */
    private void count(Map<SinkPartition, Long> positions) {
        accounting.stored(
                inDoubt.stream()
                        .filter(it -> it.offset() < positions.getOrDefault(partition(it), 0L))
                        .toList());
        inDoubt = List.of();
    }

    /**
     * Queries the positions after a failure within a batch, so that the status shows how many
     * records were written.
     */
    private void lookHowFar(List<Partition> partitions) {
        try {
            task.stop();
            readers.settle(SinkPositions.offsets(begin(partitions)));
        } catch (Exception e) {
            LOG.debug(
                    "Connector {}: cannot determine how many records the failed task wrote",
                    definition.name(),
                    e);
        }
    }
}
