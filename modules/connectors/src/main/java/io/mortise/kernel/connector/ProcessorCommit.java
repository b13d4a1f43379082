// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.connector.SourceTopics.UnroutableRecordException;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Commits a processor task's records, state and input positions atomically. Confined to the task's
 * thread; methods block.
 *
 * <p>State and positions are part of the one record that decides the transaction. A failed commit
 * may still have taken effect, so the task continues only after {@link #recover} has waited for the
 * outcome. The transaction begins after the task has returned, so a slow task blocks no reader.
 */
final class ProcessorCommit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessorCommit.class);

    /** The counter of committed results. A plugin that declares this name counts them itself. */
    private static final String EMITTED = "emitted_records";

    private final TaskGroup group;
    private final ConnectorDefinition definition;
    private final long epoch;
    private final List<String> outputs;
    private final SourceTopics topics;
    private final TaskBackend.Producer producer;
    private final ProcessorState state;
    private final ProcessorOutput output;
    private final SinkProgress progress;
    private final TaskCounts counts;
    private final boolean countsEmitted;

    /** The partition of each record in the output. */
    private final List<Partition> places = new ArrayList<>();

    ProcessorCommit(
            TaskGroup group,
            ProcessorConnector connector,
            ProcessorTables tables,
            long epoch,
            SinkProgress progress) {
        this.group = group;
        this.definition = group.definition();
        this.epoch = epoch;
        this.outputs = List.copyOf(connector.outputs(group.settings().connector()));
        this.topics =
                new SourceTopics(
                        group.services().topics(),
                        group.backend(),
                        definition.tenant(),
                        List.of(),
                        name -> connector.topicConfig(group.settings().connector(), name));
        this.producer = group.backend().producer(epoch);
        this.state = new ProcessorState(group, connector);
        this.progress = progress;
        this.counts = progress.counts();
        List<String> counters = connector.counters(group.settings().connector());
        counters.forEach(counts::register);
        counts.register(EMITTED);
        this.countsEmitted = !counters.contains(EMITTED);
        this.output =
                new ProcessorOutput(group, connector, state, tables, this::placeAll, this::warn);
    }

    private void warn(String message) {
        if (!progress.hasPluginWarning()) {
            String shown = TaskThread.readable(group.settings().redaction().apply(message));
            LOG.warn("Connector {}: {}", definition.name(), shown);
            progress.pluginWarning(shown);
        }
    }

    ProcessorOutput output() {
        return output;
    }

    /**
     * Returns to the last commit. Afterwards the task's stored positions are those of that commit.
     */
    void recover() throws InterruptedException {
        output.take();
        output.takePreferred();
        output.takeIncrements();
        places.clear();
        state.load(epoch);
        requireOutputs();
    }

    /** Creates missing outputs. If that is refused, the task waits: no record is at fault. */
    private void requireOutputs() throws InterruptedException {
        topics.lookAgain();
        for (String name : outputs) {
            try {
                topics.topic(name, _ -> OutputRetention.covering(inputs()));
            } catch (UnroutableRecordException e) {
                throw new RefusedException(Reason.NOT_READY, unwritable(name, e));
            }
        }
    }

    private List<Topic> inputs() {
        SinkTopics inputs = group.sinkTopics();
        return inputs.names().stream().flatMap(it -> Stream.ofNullable(inputs.find(it))).toList();
    }

    private void placeAll(List<SourceRecord> records) {
        int placed = places.size();
        try {
            records.forEach(this::place);
        } catch (IllegalArgumentException e) {
            places.subList(placed, places.size()).clear();
            throw e;
        }
    }

    private void place(SourceRecord record) {
        try {
            if (places.isEmpty()) {
                requireOutputs();
            }
            places.add(topics.place(record));
        } catch (UnroutableRecordException e) {
            throw new IllegalArgumentException(unwritable(record.topic(), e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "interrupted");
        }
    }

    private static String unwritable(String topic, UnroutableRecordException cause) {
        return "cannot write to topic " + topic + ": " + cause.getMessage();
    }

    /** Commits the output with the positions that have moved, unless nothing has changed. */
    void commit(Map<SinkPartition, Position> moved) throws InterruptedException {
        Map<String, @Nullable String> changes = state.applyChanges();
        changes.putAll(new SinkPositions(group).texts(moved));
        List<SourceRecord> records = output.take();
        if (!records.isEmpty()) {
            write(records, changes);
            if (countsEmitted) {
                counts.add(EMITTED, records.size());
            }
            checkRetention(records);
            places.clear();
        } else if (!changes.isEmpty()) {
            TaskGroup.await(group.backend().write(definition.name(), epoch, changes));
        }
        output.takeIncrements().forEach(counts::add);
        state.afterCommit();
    }

    /** Reports the first record that is older than the retention of its topic. */
    private void checkRetention(List<SourceRecord> records) {
        if (progress.hasRetentionWarning()) {
            return;
        }
        Map<Topic, Long> oldest = new HashMap<>();
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i).timestampMillis() >= 0) {
                oldest.merge(places.get(i).topic(), records.get(i).timestampMillis(), Math::min);
            }
        }
        long now = group.plugin().clock().wallMillis();
        for (Map.Entry<Topic, Long> each : oldest.entrySet()) {
            String warning = OutputRetention.ofResult(each.getKey(), each.getValue(), now);
            if (!warning.isEmpty()) {
                LOG.warn("Connector {}: {}", definition.name(), warning);
                progress.retentionWarning(warning);
            }
        }
    }

    private void write(List<SourceRecord> records, Map<String, @Nullable String> changes)
            throws InterruptedException {
        TaskBackend.Appends transaction = producer.begin(new LinkedHashSet<>(places));
        try (var appends = new SourceAppends(transaction, group.plugin().clock().wallMillis())) {
            for (int i = 0; i < records.size(); i++) {
                appends.add(places.get(i), records.get(i));
            }
            var _ = appends.finish(changes);
        }
    }

    @Override
    public void close() {
        output.close();
        producer.close();
    }
}
