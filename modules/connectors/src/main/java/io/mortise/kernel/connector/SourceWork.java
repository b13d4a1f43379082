// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SourceTopics.UnroutableRecordException;
import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.RecordConversionException;
import io.mortise.kernel.connector.convert.Stage;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The main loop of a source task: polls records, appends them, and commits them in one transaction
 * with their source positions. Records without positions need no transaction.
 */
final class SourceWork implements TaskThread.Work {
    /** The pause after an empty poll that returned without waiting. */
    private static final long IDLE_MILLIS = 50;

    private final TaskGroup group;
    private final TaskContext context;
    private final TaskThread thread;
    private final TaskCounts counts;
    private final RejectedRecords rejected;
    private final UncommittedRejections uncommitted = new UncommittedRejections();
    private final GapPolicy gaps;
    private final boolean tolerant;
    private final SourceTopics topics;
    private final TaskBackend.Producer producer;
    private final SourceTask task;
    private final Conversion conversion;
    private final Consumer<String> retentionWarnings;
    private boolean hasWarnedOfRetention;

    /**
     * A polled record after its conversion.
     *
     * @param partition null if the record is dropped or rejected, and counts only for its position
     * @param retained the record as a retained message, or null
     */
    private record Placed(
            SourceRecord record, @Nullable Partition partition, @Nullable Message retained) {}

    /** A polled record that is rejected. */
    private record Misfit(SourceRecord record, String why) {}

    SourceWork(
            TaskGroup group,
            SourceConnector connector,
            TaskContext context,
            TaskThread thread,
            TaskCounts counts,
            RejectedRecords rejected,
            Consumer<String> retentionWarnings) {
        this.retentionWarnings = retentionWarnings;
        this.group = group;
        this.context = context;
        this.thread = thread;
        this.counts = counts;
        this.rejected = rejected;
        this.gaps = new GapPolicy(group, counts::overtaken);
        this.tolerant = group.toleratesErrors();
        var definition = group.definition();
        this.topics =
                new SourceTopics(
                        group.services().topics(),
                        group.backend(),
                        definition.tenant(),
                        definition.topics(),
                        topic -> connector.topicConfig(context.settings(), topic));
        this.producer = group.backend().producer(context.epoch());
        this.conversion = group.conversion();
        this.task = connector.task(context);
    }

    @Override
    public void run() throws Exception {
        uncommitted.restart();
        thread.warn(thread.call(task::warnings));
        thread.call(
                () -> {
                    task.start(group.backend().readSettled(context.epoch()));
                    return true;
                });
        thread.running();
        while (!thread.stopping()) {
            uncommitted.beginPoll();
            long before = context.plugin().clock().nanoTime();
            List<SourceRecord> records = thread.poll(task::poll);
            group.checkAuthor();
            thread.warn(thread.call(task::warnings));
            passGaps();
            rejectSkipped();
            if (!records.isEmpty()) {
                carry(records);
                thread.succeeded();
                continue;
            }
            thread.call(this::keepPositions);
            thread.succeeded();
            if (context.plugin().clock().nanoTime() - before
                    < TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS)) {
                thread.await(IDLE_MILLIS);
            }
        }
    }

    /** A gap that the task may pass is also shown as one rejected record, without content. */
    private void passGaps() throws Exception {
        for (InputGap gap : thread.call(task::gaps)) {
            var notice = new SourceRecord(context.connector(), -1, -1, null, null, List.of(), null);
            RejectedRecord shown = rejected(notice, gap.description());
            if (uncommitted.isReported(shown)) {
                continue;
            }
            try {
                gaps.pass(gap);
            } catch (InputGapException e) {
                throw e.refusal();
            }
            rejected.add(Stage.VALUE_CONVERTER, List.of(shown));
            uncommitted.reported(List.of(shown));
        }
    }

    private void rejectSkipped() throws Exception {
        Map<Stage, List<Misfit>> misfits = new EnumMap<>(Stage.class);
        for (SourceTask.Skipped skipped : thread.call(task::skipped)) {
            Stage stage = skipped.inTransform() ? Stage.TRANSFORMATION : Stage.VALUE_CONVERTER;
            misfits.computeIfAbsent(stage, first -> new ArrayList<>())
                    .add(new Misfit(skipped.record(), skipped.why()));
        }
        misfits.forEach(this::reject);
    }

    /** Reports rejected records, except those that an earlier attempt has reported. */
    private void reject(Stage stage, List<Misfit> misfits) {
        List<RejectedRecord> unreported = new ArrayList<>();
        List<RejectedRecord> withPosition = new ArrayList<>();
        for (Misfit misfit : misfits) {
            RejectedRecord record = rejected(misfit.record(), misfit.why());
            if (!uncommitted.isReported(record)) {
                unreported.add(record);
                if (misfit.record().position() != null) {
                    withPosition.add(record);
                }
            }
        }
        if (!unreported.isEmpty()) {
            rejected.add(stage, unreported);
            uncommitted.reported(withPosition);
        }
    }

    /** Stores the source positions that advanced without records, and deletes the obsolete ones. */
    private boolean keepPositions() throws Exception {
        Map<String, @Nullable String> moved = new HashMap<>();
        for (SourcePosition position : task.positions()) {
            moved.put(position.partition(), position.offset());
        }
        task.removedPartitions().forEach(partition -> moved.put(partition, null));
        if (!moved.isEmpty()) {
            var definition = group.definition();
            TaskGroup.await(group.backend().write(definition.name(), context.epoch(), moved));
            uncommitted.commit();
        }
        return true;
    }

    @Override
    public void disconnect() {
        task.stop();
    }

    @Override
    public void close() {
        producer.close();
        task.close();
    }

    /** Writes polled records. Stops at the first invalid one, unless errors are tolerated. */
    private void carry(List<SourceRecord> records) throws Exception {
        List<Placed> placed = new ArrayList<>(records.size());
        Map<Stage, List<Misfit>> misfits = new EnumMap<>(Stage.class);
        boolean transactional = records.stream().anyMatch(it -> it.position() != null);
        store(transactional, () -> place(records, transactional, placed, misfits));
        boolean stop = !misfits.isEmpty() && !tolerant;
        List<SourceRecord> carried = stop ? records.subList(0, placed.size()) : records;
        if (tolerant) {
            for (var misfit : misfits.entrySet()) {
                store(
                        transactional,
                        () -> {
                            reject(misfit.getKey(), misfit.getValue());
                            return true;
                        });
            }
        }
        if (!carried.isEmpty()) {
            AppendedOffsets offsets = store(transactional, () -> write(placed));
            uncommitted.commit();
            checkRetention(placed);
            int passedOver = misfits.values().stream().mapToInt(List::size).sum();
            counts.written(carried.size() - (stop ? 0 : passedOver));
            thread.call(
                    () -> {
                        task.committed(carried, () -> offsets.places(partitions(placed)));
                        return true;
                    });
        }
        if (stop) {
            Misfit misfit = misfits.values().iterator().next().getFirst();
            RejectedRecord first = rejected(misfit.record(), misfit.why());
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "a record for topic "
                            + first.source().topic()
                            + ": "
                            + first.why()
                            + " (errors.tolerance is none; correct the cause, then restart the"
                            + " connector)");
        }
    }

    /**
     * Runs one step of storing a poll. A source with positions restarts after a refusal, to learn
     * whether its transaction was committed. Any other keeps its records and repeats the step,
     * because a queue counts each restart as a failed delivery and finally discards the message.
     */
    private <T> T store(boolean transactional, Callable<T> step) throws Exception {
        return transactional ? thread.call(step) : thread.callUntilAccepted(step);
    }

    /**
     * Converts each record and selects its partition.
     *
     * @param placed receives one element for each record, up to the first that stops the task. A
     *     repeated call continues after those that it has
     */
    private boolean place(
            List<SourceRecord> records,
            boolean transactional,
            List<Placed> placed,
            Map<Stage, List<Misfit>> misfits)
            throws Exception {
        topics.lookAgain();
        for (SourceRecord record : records.subList(placed.size(), records.size())) {
            try {
                placed.add(place(record, transactional));
            } catch (UnroutableRecordException | RecordConversionException misfit) {
                Stage stage =
                        misfit instanceof RecordConversionException conversionFailure
                                ? conversionFailure.stage()
                                : Stage.KAFKA_PRODUCE;
                misfits.computeIfAbsent(stage, first -> new ArrayList<>())
                        .add(new Misfit(record, String.valueOf(misfit.getMessage())));
                if (!tolerant) {
                    return false;
                }
                placed.add(new Placed(record, null, null));
            }
        }
        return true;
    }

    private Placed place(SourceRecord record, boolean transactional) throws Exception {
        SourceRecord converted = conversion.toTopic(record);
        if (converted == null) {
            return new Placed(record, null, null);
        }
        Message retained = task.isRetained(record) ? SourceTopics.toRetained(converted) : null;
        if (retained != null && transactional) {
            throw new UnroutableRecordException("it is retained, but its poll has positions");
        }
        return new Placed(converted, topics.place(converted, task::originConfig), retained);
    }

    private static List<@Nullable Partition> partitions(List<Placed> placed) {
        return placed.stream().<@Nullable Partition>map(Placed::partition).toList();
    }

    /** Warns once of a record that has expired. Of each run of records, it checks the first. */
    private void checkRetention(List<Placed> placed) {
        long now = context.plugin().clock().wallMillis();
        Partition last = null;
        for (int i = 0; i < placed.size() && !hasWarnedOfRetention; i++) {
            Partition partition = placed.get(i).partition;
            long timestamp = placed.get(i).record.timestampMillis();
            if (partition != null && !partition.equals(last) && timestamp >= 0) {
                last = partition;
                String warning = OutputRetention.ofCopy(partition.topic(), timestamp, now);
                if (!warning.isEmpty()) {
                    hasWarnedOfRetention = true;
                    retentionWarnings.accept(warning);
                }
            }
        }
    }

    private static RejectedRecord rejected(SourceRecord record, String why) {
        SourcePosition position = record.position();
        String where =
                position == null
                        ? ""
                        : "at " + position.partition() + " " + position.offset() + ": ";
        return new RejectedRecord(
                new SinkRecord(
                        record.topic(),
                        record.topic(),
                        Math.max(0, record.partition()),
                        RejectedRecords.NOWHERE,
                        record.timestampMillis(),
                        record.key(),
                        record.value(),
                        record.headers()),
                where + why);
    }

    /** Returns the last position of each source partition. */
    private static Map<String, String> positions(List<Placed> records) {
        Map<String, String> positions = new HashMap<>();
        SourcePosition last = null;
        for (Placed placed : records) {
            SourcePosition position = placed.record.position();
            if (position != null) {
                if (last != null && !last.partition().equals(position.partition())) {
                    positions.put(last.partition(), last.offset());
                }
                last = position;
            }
        }
        if (last != null) {
            positions.put(last.partition(), last.offset());
        }
        return positions;
    }

    /** Writes records and their positions, and blocks until both are durable. */
    private AppendedOffsets write(List<Placed> records) throws InterruptedException {
        Map<String, String> positions = positions(records);
        TaskBackend.Appends target =
                positions.isEmpty()
                        ? group.backend().append(true)
                        : producer.begin(distinctPartitions(records));
        try (var appends = new SourceAppends(target, context.plugin().clock().wallMillis())) {
            for (Placed placed : records) {
                if (placed.partition != null && placed.retained != null) {
                    appends.addRetained(placed.partition, placed.record, placed.retained);
                } else if (placed.partition != null) {
                    appends.add(placed.partition, placed.record);
                }
            }
            return appends.finish(positions);
        }
    }

    private static Set<Partition> distinctPartitions(List<Placed> records) {
        Set<Partition> partitions = new LinkedHashSet<>();
        Partition last = null;
        for (Placed placed : records) {
            if (placed.partition != null && !placed.partition.equals(last)) {
                partitions.add(placed.partition);
                last = placed.partition;
            }
        }
        return partitions;
    }
}
