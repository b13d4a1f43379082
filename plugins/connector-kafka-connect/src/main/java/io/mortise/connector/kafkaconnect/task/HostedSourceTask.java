// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.kafkaconnect.task.PolledRecords.Polled;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.source.TransactionContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs a Kafka Connect source task: polls it, transforms and converts its records, and notifies it
 * of commits.
 */
public final class HostedSourceTask implements SourceTask {

    private static final String OWN_BOUNDARIES = "connector";
    private static final long IDLE_MILLIS = 500;

    private final Definition definition;
    private final RunningConnectors connectors;
    private final TaskContext context;
    private final boolean tolerant;

    /** The connector's transaction boundaries, or null if each poll is one transaction. */
    private final @Nullable Boundaries boundaries;

    private final PolledRecords polled = new PolledRecords();

    /** The positions after dropped records, by source partition, until the broker collects them. */
    private final Map<String, SourcePosition> passed = new HashMap<>();

    private final List<Skipped> skipped = new ArrayList<>();

    /** A failure that the next poll throws, so that the records before it are written first. */
    private @Nullable Exception fault;

    private @Nullable PluginCalls calls;
    private @Nullable TaskResources<org.apache.kafka.connect.source.SourceRecord> bench;
    private @Nullable Run run;

    public HostedSourceTask(
            Definition definition, RunningConnectors connectors, TaskContext context) {
        this.definition = definition;
        this.connectors = connectors;
        this.context = context;
        Map<String, String> config = definition.config();
        this.tolerant = definition.tolerant();
        boolean own = OWN_BOUNDARIES.equalsIgnoreCase(config.get("transaction.boundary"));
        this.boundaries = own ? new Boundaries() : null;
    }

    /** The state of the task between start and stop. */
    private final class Run implements SourceTaskContext {
        private final TaskResources<org.apache.kafka.connect.source.SourceRecord> bench;
        private final Offsets offsets;
        private final Map<String, String> config;

        /** The connector's task, or null if the connector divided its work among fewer tasks. */
        private final org.apache.kafka.connect.source.@Nullable SourceTask task;

        Run(
                TaskResources<org.apache.kafka.connect.source.SourceRecord> bench,
                Offsets offsets,
                @Nullable Map<String, String> config)
                throws ReflectiveOperationException {
            this.bench = bench;
            this.offsets = offsets;
            this.config = config == null ? Map.of() : config;
            this.task =
                    config == null
                            ? null
                            : bench.connector()
                                    .task(org.apache.kafka.connect.source.SourceTask.class);
        }

        void start() {
            if (task != null) {
                task.initialize(this);
                task.start(config);
            }
        }

        void stop() {
            if (task != null) {
                task.stop();
            }
        }

        @Override
        public Map<String, String> configs() {
            return config;
        }

        @Override
        public OffsetStorageReader offsetStorageReader() {
            return offsets;
        }

        @Override
        public @Nullable TransactionContext transactionContext() {
            return boundaries;
        }

        @Override
        public PluginMetrics pluginMetrics() {
            return bench.parts().metrics();
        }
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        polled.clear();
        passed.clear();
        skipped.clear();
        fault = null;
        calls = new PluginCalls(definition);
        within(() -> begin(new Offsets(positions)));
    }

    private void begin(Offsets offsets) throws ReflectiveOperationException, InterruptedException {
        TaskResources<org.apache.kafka.connect.source.SourceRecord> opened =
                TaskResources.open(definition, connectors, context, offsets);
        bench = opened;
        Run starting = new Run(opened, offsets, opened.connector().taskConfig(context.index()));
        run = starting;
        starting.start();
    }

    private void within(Step step) throws Exception {
        if (calls == null) {
            throw new IllegalStateException("not started");
        }
        calls.call(
                () -> {
                    step.run();
                    return true;
                });
    }

    private interface Step {
        void run() throws Exception;
    }

    private Run running() {
        Run running = run;
        if (running == null) {
            throw new IllegalStateException("not started");
        }
        return running;
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        Run running = running();
        Exception met = fault;
        if (met != null) {
            fault = null;
            throw Failures.translate(met);
        }
        if (!polled.ready().isEmpty()) {
            // All records were dropped, and their positions have been committed by now.
            within(() -> confirm(List.of()));
        }
        if (!passed.isEmpty()) {
            return List.of(); // the broker asks for positions after a poll without records
        }
        within(() -> poll(running));
        List<SourceRecord> records = polled.records();
        polled.last().forEach(position -> passed.put(position.partition(), position));
        for (SourceRecord record : records) {
            if (record.position() != null) {
                passed.remove(record.position().partition());
            }
        }
        return records;
    }

    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> moved = List.copyOf(passed.values());
        passed.clear();
        return moved;
    }

    private void poll(Run running) throws Exception {
        running.bench.connector().check();
        if (running.task == null) {
            TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
            return;
        }
        List<org.apache.kafka.connect.source.SourceRecord> batch = running.task.poll();
        if (batch == null) {
            endBatch(); // a transaction may end without a further record

            return;
        }
        for (var given : batch) {
            Polled converted;
            try {
                converted = convert(running, given);
            } catch (RuntimeException unconvertible) {
                if (boundaries == null) {
                    polled.commit();
                }
                fault = unconvertible;
                return;
            }
            polled.add(converted);
            end(given);
        }
        endBatch();
    }

    private Polled convert(Run running, org.apache.kafka.connect.source.SourceRecord given) {
        SourcePosition position = position(given);
        boolean inTransform = true;
        try {
            var transformed = running.bench.transforms().apply(given);
            inTransform = false;
            SourceRecord record =
                    transformed == null
                            ? null
                            : running.bench.converters().fromConnect(transformed, position);
            return new Polled(given, record, position);
        } catch (RuntimeException unconvertible) {
            if (!tolerant || Failures.isTransient(unconvertible)) {
                throw unconvertible;
            }
            var told =
                    new SourceRecord(
                            String.valueOf(given.topic()),
                            -1,
                            -1,
                            text(given.key()),
                            text(given.value()),
                            List.of(),
                            position);
            skipped.add(new Skipped(told, inTransform, Failures.describe(unconvertible)));
            return new Polled(given, null, position);
        }
    }

    private static byte @Nullable [] text(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case byte[] bytes -> bytes;
            default -> value.toString().getBytes(UTF_8);
        };
    }

    @Override
    public List<Skipped> skipped() {
        List<Skipped> taken = List.copyOf(skipped);
        skipped.clear();
        return taken;
    }

    private static @Nullable SourcePosition position(
            org.apache.kafka.connect.source.SourceRecord given) {
        return Offsets.position(given.sourcePartition(), given.sourceOffset());
    }

    private void end(org.apache.kafka.connect.source.SourceRecord given) {
        if (boundaries != null && boundaries.commitsAfter(given)) {
            polled.commit();
        } else if (boundaries != null && boundaries.abortsAfter(given)) {
            polled.abort();
        }
    }

    private void endBatch() {
        if (boundaries == null || boundaries.commitsHere()) {
            polled.commit();
        } else if (boundaries.abortsHere()) {
            polled.abort();
        }
    }

    @Override
    public void committed(List<SourceRecord> records) throws Exception {
        committed(records, () -> Collections.nCopies(records.size(), new Place(0, -1)));
    }

    @Override
    public void committed(List<SourceRecord> records, Supplier<List<@Nullable Place>> places)
            throws Exception {
        within(() -> confirm(places.get()));
    }

    /**
     * Notifies the task of a commit as Kafka's worker does: {@code commitRecord} for each record,
     * then {@code commit}.
     *
     * @param places the partition and offset of each record that was written to a topic; the task
     *     is not notified of records beyond the end of this list
     */
    private void confirm(List<@Nullable Place> places) throws InterruptedException {
        Run running = running();
        Iterator<@Nullable Place> left = places.iterator();
        for (Polled each : polled.ready()) {
            if (each.record() != null && !left.hasNext()) {
                break;
            }
            Place place = each.record() == null ? null : left.next();
            if (each.position() != null) {
                running.offsets.committed(each.position());
            }
            if (running.task != null) {
                running.task.commitRecord(each.given(), metadata(each.record(), place));
            }
        }
        polled.ready().clear();
        if (running.task != null) {
            running.task.commit();
        }
    }

    private static @Nullable RecordMetadata metadata(
            @Nullable SourceRecord record, @Nullable Place place) {
        if (record == null || place == null) {
            return null;
        }
        return new RecordMetadata(
                new TopicPartition(record.topic(), place.partition()),
                place.offset(),
                0,
                record.timestampMillis(),
                record.key() == null ? -1 : record.key().length,
                record.value() == null ? -1 : record.value().length);
    }

    @Override
    public void stop() {
        PluginCalls ending = calls;
        calls = null;
        if (ending == null) {
            return;
        }
        if (run != null) {
            ending.end(run::stop);
            run = null;
        }
        if (bench != null) {
            ending.end(bench::close);
            bench = null;
        }
        ending.close();
    }

    @Override
    public void close() {
        stop();
    }
}
