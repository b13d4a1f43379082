// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.stubs.OutputStub;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;

/** Simulates the broker for a processor: runs one task at a time, and commits to memory. */
public final class ProcessorHarness extends TaskHarness {
    private final ProcessorConnector connector;
    private final String topic;
    private final MemoryOutput output = new MemoryOutput();
    private final List<SourceRecord> committed = new ArrayList<>();
    private final List<RejectedRecord> rejected = new ArrayList<>();
    private final Map<String, Long> counters = new HashMap<>();
    private final Map<String, Map<String, byte[]>> tables = new HashMap<>();
    private Map<String, String> state = Map.of();
    private @Nullable SinkTask task;

    /**
     * Creates a harness without a task.
     *
     * @param settings the settings as a user would write them; defaults are added
     * @param topic the input, which has one partition
     */
    public ProcessorHarness(
            ProcessorConnector connector, String name, Map<String, String> settings, String topic) {
        super(connector, name, settings);
        this.connector = connector;
        this.topic = topic;
    }

    /** Returns an input record, whose timestamp is its offset in seconds. */
    public SinkRecord record(long offset, @Nullable String key, byte @Nullable [] value) {
        return new SinkRecord(
                topic,
                topic,
                0,
                offset,
                offset * 1_000,
                key == null ? null : key.getBytes(UTF_8),
                value,
                List.of());
    }

    /**
     * Adds or replaces a row of a table. Tables start empty, and survive restarts of the task.
     *
     * @param recordKey the key in the topic, which is passed to {@link ProcessorConnector#tableKey}
     */
    public void putRow(String table, byte[] recordKey, byte[] value) {
        rows(table).put(connector.tableKey(recordKey), value.clone());
    }

    /** Adds or replaces a row whose record key and value are text. */
    public void putRow(String table, String recordKey, String value) {
        putRow(table, recordKey.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /** Deletes a row of a table, as a tombstone does. */
    public void deleteRow(String table, byte[] recordKey) {
        rows(table).remove(connector.tableKey(recordKey));
    }

    /** Deletes a row whose record key is text. */
    public void deleteRow(String table, String recordKey) {
        deleteRow(table, recordKey.getBytes(UTF_8));
    }

    private Map<String, byte[]> rows(String table) {
        return tables.computeIfAbsent(
                table,
                _ -> {
                    assertThat(connector.tables(settings())).as("tables()").contains(table);
                    return new HashMap<>();
                });
    }

    /** Discards what is not committed and starts a new task, as after a crash. */
    public void start() throws Exception {
        closeTask();
        task = call("task", () -> connector.task(context()));
        startTask();
    }

    /** Discards what is not committed and starts the same task again, as after a failure. */
    public void retry() throws Exception {
        call("stop", Executors.callable(task()::stop));
        startTask();
    }

    private void startTask() throws Exception {
        output.emitted.clear();
        output.increments.clear();
        output.nextState = new HashMap<>(state);
        assertThat(call("start", () -> task().start(List.of(new SinkPartition(topic, 0)))))
                .as("positions returned by start()")
                .isEmpty();
    }

    /** Passes a batch to the task, without committing it. */
    public void put(List<SinkRecord> records) throws Exception {
        call(
                "put",
                () -> {
                    task().put(records, rejected::addAll);
                    return true;
                });
    }

    /**
     * Flushes the task and commits its output.
     *
     * @param caughtUp the result of {@link Output#caughtUp} during the flush
     */
    public void commit(boolean caughtUp) throws Exception {
        output.caughtUp = caughtUp;
        try {
            assertThat(call("flush", () -> task().flush() == null))
                    .as("flush() returns null")
                    .isTrue();
        } finally {
            output.caughtUp = false;
        }
        long bytes =
                output.nextState.entrySet().stream()
                        .mapToLong(it -> (it.getKey() + it.getValue()).getBytes(UTF_8).length)
                        .map(it -> it + Output.STATE_ENTRY_BYTES)
                        .sum();
        assertThat(bytes)
                .as("size of the state")
                .isLessThanOrEqualTo(connector.maxStateBytes(settings()));
        state = Map.copyOf(output.nextState);
        output.increments.forEach(it -> counters.merge(it, 1L, Long::sum));
        output.increments.clear();
        committed.addAll(output.emitted);
        output.emitted.clear();
    }

    /** Commits with {@link Output#endOfInput}, so that the task emits what it has held back. */
    public void endInput() throws Exception {
        output.ended = true;
        try {
            commit(false);
        } finally {
            output.ended = false;
        }
    }

    /** Returns the committed records. */
    public List<SourceRecord> emitted() {
        return List.copyOf(committed);
    }

    /** Returns the values of the committed records as text, with null for a tombstone. */
    public List<@Nullable String> values() {
        List<@Nullable String> values = new ArrayList<>();
        committed.forEach(
                it -> values.add(it.value() == null ? null : new String(it.value(), UTF_8)));
        return values;
    }

    /** Returns the committed value of a counter. */
    public long counter(String name) {
        return counters.getOrDefault(name, 0L);
    }

    /** Returns the committed state. */
    public Map<String, String> state() {
        return state;
    }

    /** Returns the records that tasks have passed to {@link SinkTask.Rejections}. */
    public List<RejectedRecord> rejected() {
        return List.copyOf(rejected);
    }

    private SinkTask task() {
        return Objects.requireNonNull(task, "call start() first");
    }

    void closeTask() throws Exception {
        SinkTask open = task;
        task = null;
        if (open != null) {
            call("stop", Executors.callable(open::stop));
            call("close", Executors.callable(open::close));
        }
    }

    @Override
    List<String> topics() {
        return List.of(topic);
    }

    @Override
    Output output() {
        return output;
    }

    @Override
    public void close() throws Exception {
        try {
            closeTask();
        } finally {
            super.close();
        }
    }

    private final class MemoryOutput implements OutputStub {
        private final List<SourceRecord> emitted = new ArrayList<>();
        private final List<String> increments = new ArrayList<>();
        private Map<String, String> nextState = new HashMap<>();
        private boolean caughtUp;
        private boolean ended;

        @Override
        public void emit(SourceRecord record) {
            assertThat(connector.outputs(settings())).as("outputs()").contains(record.topic());
            assertThat(record.position()).as("position of an emitted record").isNull();
            emitted.add(record);
        }

        @Override
        public void increment(String counter) {
            assertThat(connector.counters(settings())).as("counters()").contains(counter);
            increments.add(counter);
        }

        @Override
        public Map<String, String> state() {
            return state;
        }

        @Override
        public void setState(String key, @Nullable String value) {
            assertThat(connector.stateSignature(settings())).as("stateSignature()").isNotEmpty();
            nextState.compute(key, (_, _) -> value);
        }

        @Override
        public byte @Nullable [] lookup(String table, String key) {
            return rows(table).get(key);
        }

        @Override
        public boolean caughtUp() {
            return caughtUp;
        }

        @Override
        public boolean endOfInput() {
            return ended;
        }
    }
}
