// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import io.mortise.kernel.connector.DivergenceCheck.Divergence;
import io.mortise.kernel.connector.ProcessorOutput.Input;
import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.FormatUnavailableException;
import io.mortise.kernel.connector.convert.SinkConversion;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnector.RecordIdentity;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The main loop of a sink task: reads committed records, passes them to the plugin in batches, and
 * advances the positions past the durable ones. The broker stores the positions unless the external
 * system does. A processor's positions are committed with its output ({@link ProcessorCommit}).
 */
final class SinkWork implements TaskThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(SinkWork.class);
    private static final long LOOK_AGAIN_MILLIS = 1_000;

    /** How often an idle processor with state is flushed, so that it can act on time. */
    private static final long IDLE_FLUSH_MILLIS = 200;

    private final TaskGroup group;
    private final ConnectorDefinition definition;
    private final HostedTaskContext context;
    private final TaskThread thread;
    private final @Nullable DeadLetterWriter letters;

    /** Null unless the connector has a dead-letter topic and delivers exactly once. */
    private final @Nullable UnsettledLetters unsettled;

    private final SinkProgress progress;
    private final SinkAccounting accounting;
    private final SinkTask task;
    private final SinkConversion conversion;
    private final SinkAssignment share;

    /** The positions in the broker, or null if the external system stores them. */
    private final @Nullable SinkPositions kept;

    /** Replaces {@link #keeper} for a processor, and is null for other sinks. */
    private final @Nullable ProcessorCommit processor;

    private final ProcessorTables tables;
    private final @Nullable PositionWriter keeper;
    private final SinkBacklog backlog;
    private final ExportNotes notes;

    private final boolean byOffset;
    private final boolean replacesRows;
    private final boolean acceptsReusedOffsets;
    private final RecordIdentity identity;

    /** True if the records of one row can have different keys. */
    private final boolean rowsFromValues;

    private SinkReaders readers;

    /** Null if the external system knows no offsets, or the task has not been started yet. */
    private @Nullable DivergenceCheck divergence;

    /** Null unless the task was started with {@link RecordIdentity#OFFSET}. */
    private @Nullable OffsetReuse exportLimits;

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
        this.backlog = progress.backlog();
        this.notes = new ExportNotes(group, backlog);
        this.unsettled =
                letters != null && connector.guarantee(context.settings()) == Guarantee.EXACTLY_ONCE
                        ? new UnsettledLetters(group, letters)
                        : null;
        this.accounting =
                new SinkAccounting(
                        progress, unsettled == null ? _ -> true : unsettled::needsLetter);
        this.replacesRows = connector.replacesRows(context.settings());
        this.acceptsReusedOffsets = connector.acceptsReusedOffsets(context.settings());
        this.identity = connector.recordIdentity(context.settings());
        Conversion steps = group.conversion();
        this.rowsFromValues =
                connector.needsWholeTopics(context.settings())
                        || (replacesRows && steps.takesKeyFromValue());
        this.share =
                new SinkAssignment(
                        group.sinkTopics(), context.index(), context.count(), rowsFromValues);
        this.kept = connector.keepsPositions(context.settings()) ? null : new SinkPositions(group);
        this.tables =
                new ProcessorTables(
                        group,
                        this::warnOfTable,
                        new GapPolicy(group, progress.counts()::overtaken));
        this.processor =
                connector instanceof ProcessorConnector emitting
                        ? new ProcessorCommit(group, emitting, tables, context.epoch(), progress)
                        : null;
        if (processor != null) {
            context.output(processor.output());
        }
        this.keeper =
                kept == null || processor != null
                        ? null
                        : new PositionWriter(kept, definition.name(), context.epoch());
        this.byOffset = keeper == null || connector.needsOffsetOrder(context.settings());
        this.readers = new SinkReaders(group, thread, backlog, kept != null, byOffset);
        this.conversion = new SinkConversion(steps, group.toleratesErrors());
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
                thread.succeeded(); // There are more tasks than partitions.
                thread.running();
            } else {
                thread.waiting();
            }
            thread.await(LOOK_AGAIN_MILLIS);
            found = share.look();
        }
        thread.lacks(found.lacking());
        trackBacklog(found.partitions());
        try (tables) {
            if (tables.catchUp(List.of(), thread, progress)) {
                carry(found.partitions());
            }
        } catch (RetriableException e) {
            throw e;
        } catch (InputGapException e) {
            throw e.refusal();
        } catch (FormatUnavailableException e) {
            throw e.retriable();
        } catch (Exception e) {
            if (kept == null && !inDoubt.isEmpty() && !thread.stopping()) {
                lookHowFar(found.partitions());
            }
            throw e;
        } finally {
            finishPositions();
            noteProgress(true);
        }
    }

    private void warnOfTable(String warning) {
        String shown = group.settings().redaction().apply(warning);
        LOG.warn("Connector {}: {}", definition.name(), shown);
        progress.tableWarning(shown);
    }

    /** Makes lag and losses visible before the task connects, which may take any time. */
    private void trackBacklog(List<Partition> partitions) {
        new SinkPositions(group)
                .lastKnown(backlog.retain(partitions), kept != null)
                .forEach(backlog::track);
    }

    private void noteProgress(boolean now) throws Exception {
        if (kept == null && (now || notes.isDue())) {
            thread.call(
                    () -> {
                        notes.store();
                        return true;
                    });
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
        backlog.close();
        if (processor != null) {
            processor.close();
        }
        task.close();
    }

    private void carry(List<Partition> partitions) throws Exception {
        Replay replay = progress.replay();
        List<Partition> replayed = replay == null ? List.of() : replay.partitions();
        Map<SinkPartition, LogPosition> positions = begin(partitions, replayed);
        try (SinkReaders opened = new SinkReaders(group, thread, backlog, kept != null, byOffset)) {
            readers = opened;
            List<SinkReader> dead =
                    replay == null ? List.of() : opened.add(replayed, positions, letters);
            List<SinkReader> inputs = opened.add(partitions, positions, null);
            if (unsettled != null) {
                unsettled.recover(inputs);
            }
            opened.startAt(partialWrites);
            accounting.discardBuffered();
            conversion.buffered().clear();
            progress.reads(opened.all());
            context.reads(opened.all());
            thread.running();
            var orderCheck = new RowOrderCheck(this::rowKey, rowsFromValues);
            while (!thread.stopping()
                    && opened.gap() == null
                    && progress.replay() == replay
                    && isAll(partitions)) {
                SinkBatch batch = gather();
                long gatheredNanos = context.plugin().clock().nanoTime();
                if (!tables.catchUp(opened.all(), thread, progress)) {
                    return; // Finishing would commit the positions after the unprocessed batch.
                }
                thread.running();
                boolean moved = step(batch, following(gatheredNanos), replay != null, orderCheck);
                noteProgress(false);
                if (replay != null && replay.over(dead)) {
                    progress.replayed(replay);
                } else if (!moved && opened.gap() == null) {
                    finishPositions();
                    thread.await(group.hasState() ? IDLE_FLUSH_MILLIS : LOOK_AGAIN_MILLIS);
                }
            }
            settle(flush(task::finish, Input.MORE, null));
            if (kept == null && replacesRows && !dead.isEmpty()) {
                storePositions(dead);
            }
            InputGapException gap = opened.gap();
            if (gap != null) {
                throw gap;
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
                        .filter(
                                it ->
                                        replacesRows
                                                && it.record().origin().equals(it.record().topic()))
                        .toList();
        String overflow = readers.firstMessage(PartitionMerge::overflowWarning);
        String warning = overflow.isEmpty() ? thread.call(() -> check.check(originals)) : overflow;
        if (!warning.isEmpty()) {
            LOG.warn("Connector {}: {}", definition.name(), warning);
            progress.orderWarning(warning);
        }
    }

    /** Starts the plugin's task and returns the positions to resume from. */
    private Map<SinkPartition, LogPosition> begin(
            List<Partition> partitions, List<Partition> replayed) throws Exception {
        List<SinkPartition> names =
                partitions.stream()
                        .map(it -> new SinkPartition(it.topic().name(), it.index()))
                        .toList();
        if (processor != null) {
            thread.call(
                    () -> {
                        processor.recover();
                        return true;
                    });
        }
        Map<SinkPartition, Long> theirs =
                thread.call(
                        () ->
                                kept == null
                                        ? startChecked(names, partitions, replayed)
                                        : startGuarded(names, partitions, replayed));
        if (processor != null && !theirs.isEmpty()) {
            throw new IllegalStateException("a processor's start must return no positions");
        }
        Map<SinkPartition, LogPosition> positions =
                new HashMap<>(kept == null ? Map.of() : kept.resume(partitions, byOffset));
        theirs.forEach((partition, next) -> positions.put(partition, LogPosition.at(next)));
        count(SinkPositions.offsets(positions));
        return positions;
    }

    /** Starts a task whose positions are in the broker, and guards it against reused offsets. */
    private Map<SinkPartition, Long> startGuarded(
            List<SinkPartition> names, List<Partition> partitions, List<Partition> replayed)
            throws Exception {
        switch (identity) {
            case OTHER -> {}
            case OFFSET -> {
                // Dead letters are not checked, because an operator cannot set their positions.
                divergence = new DivergenceCheck(group, partitions);
                exportLimits = new OffsetReuse(group, divergence.epochs());
                exportLimits.requireNoLoss();
            }
            case OFFSET_AND_BRANCH -> {
                divergence =
                        new DivergenceCheck(
                                group,
                                Stream.concat(partitions.stream(), replayed.stream()).toList());
                context.branches(new OffsetReuse(group, divergence.epochs()).branches());
            }
        }
        return task.start(names);
    }

    /**
     * Starts a task whose external system stores the positions, and checks them against the logs.
     */
    private Map<SinkPartition, Long> startChecked(
            List<SinkPartition> names, List<Partition> partitions, List<Partition> replayed)
            throws Exception {
        var check =
                new DivergenceCheck(
                        group, Stream.concat(partitions.stream(), replayed.stream()).toList());
        check.storeMissingEpochs();
        Map<SinkPartition, Long> theirs = task.start(names);
        group.backend().sync(); // Earlier tasks may have exported more than this node has seen.
        TaskGroup.await(new SinkPositions(group).requireSameTopics(partitions, theirs));
        List<Divergence> diverged = check.find(theirs);
        if (!diverged.isEmpty()) {
            rewind(diverged);
            task.stop();
            theirs = task.start(names);
        }
        check.storeCurrentEpochs();
        divergence = check;
        return theirs;
    }

    /**
     * Moves the external system's positions back to where the logs diverge.
     *
     * @throws RefusedException if the new records could replace those that were exported
     */
    private void rewind(List<Divergence> diverged) throws Exception {
        String lost = diverged.stream().map(Divergence::describe).collect(joining(", "));
        if (!acceptsReusedOffsets) {
            throw new RefusedException(
                    Reason.OFFSET_OUT_OF_RANGE,
                    lost
                            + ", for example by a restore or a power cut. New records reuse these"
                            + " offsets, and could replace the exported ones. Save those, pause the"
                            + " connector, run 'mortise connector positions "
                            + definition.name()
                            + " "
                            + diverged.stream().map(Divergence::option).collect(joining(" "))
                            + "' or change the positions in the external system, and resume it");
        }
        LOG.warn(
                "Connector {}: {}; the new records at these offsets will be exported too",
                definition.name(),
                lost);
        task.moveTo(diverged.stream().collect(toMap(Divergence::partition, Divergence::offset)));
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

    private SinkBatch gather() throws RetriableException, IOException {
        return readers.gather(
                task.maxBatchBytes(),
                processor == null ? List.of() : processor.output().takePreferred());
    }

    /** Returns what follows a batch. A long wait for a table must not look like silent inputs. */
    private Input following(long gatheredNanos) {
        long waitedNanos = context.plugin().clock().nanoTime() - gatheredNanos;
        return readers.caughtUp() && waitedNanos < TimeUnit.MILLISECONDS.toNanos(IDLE_FLUSH_MILLIS)
                ? Input.CAUGHT_UP
                : Input.MORE;
    }

    /** Writes and flushes a batch, which may be empty. Returns false if there was no progress. */
    private boolean step(
            SinkBatch batch, Input following, boolean replaying, RowOrderCheck orderCheck)
            throws Exception {
        if (divergence != null) {
            divergence.requireSameEpochs();
        }
        progress.delay(readers.firstMessage(PartitionMerge::delay));
        checkOrder(orderCheck, batch.merged());
        List<SinkRecord> records = batch.records();
        if (!records.isEmpty()) {
            inDoubt = replaying ? withoutSuperseded(records) : records;
            if (!inDoubt.isEmpty()) {
                put(inDoubt);
            }
        }
        readers.lag().afterPut();
        Map<SinkPartition, Long> safe = flush(task::flush, following, null);
        if (safe == null) {
            accounting.stored(inDoubt);
            conversion.buffered().clear();
        } else {
            accounting.buffered(inDoubt);
            conversion.buffered().add(inDoubt);
        }
        inDoubt = List.of();
        boolean moved = settle(safe);
        if (moved || readers.settled()) {
            thread.succeeded();
        }
        return moved || !records.isEmpty();
    }

    /**
     * Calls the task's {@code flush} or {@code finish} and returns the result. For a processor,
     * also commits its output.
     *
     * @param processed the next offsets if a processor has handled only a part of its batch
     */
    private @Nullable Map<SinkPartition, Long> flush(
            Callable<@Nullable Map<SinkPartition, Long>> flush,
            Input following,
            @Nullable Map<SinkPartition, Long> processed)
            throws Exception {
        if (processor == null) {
            return thread.call(flush);
        }
        thread.call(
                () -> {
                    processor.output().flush(flush, following, readers.lag());
                    processor.commit(readers.positionsAfter(processed));
                    return true;
                });
        return null;
    }

    private void put(List<SinkRecord> records) throws Exception {
        try {
            convertAndPut(records);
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

    private void convertAndPut(List<SinkRecord> records) throws Exception {
        try {
            thread.call(
                    () -> {
                        if (exportLimits != null) {
                            exportLimits.beforeExport(records);
                        }
                        conversion.put(task, records, accounting);
                        return true;
                    });
        } finally {
            Map<SinkPartition, Long> durable = conversion.buffered().takeDurable();
            if (!durable.isEmpty()) {
                settle(durable);
            }
        }
    }

    /** Settles the records of a batch that precede one record. Returns true if a position moved. */
    private boolean settleBefore(SinkRecord record, List<SinkRecord> records) throws Exception {
        inDoubt = List.of();
        Map<SinkPartition, Long> positions = new HashMap<>();
        for (int i = 0; i < records.size(); i++) {
            SinkRecord each = records.get(i);
            if (each.offset() == record.offset() && partition(each).equals(partition(record))) {
                if (processor != null) {
                    flush(task::flush, Input.MORE, positions);
                }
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
        settleLetters();
        return !moved.isEmpty();
    }

    private void settleLetters() throws InterruptedException {
        if (unsettled != null) {
            List<SinkPartition> settled = unsettled.settled(readers.all());
            if (!settled.isEmpty() && (keeper == null || keeper.finish())) {
                unsettled.unmark(settled);
            }
        }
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
            readers.settle(SinkPositions.offsets(begin(partitions, List.of())));
        } catch (Exception e) {
            LOG.debug(
                    "Connector {}: cannot determine how many records the failed task wrote",
                    definition.name(),
                    e);
        }
    }
}
