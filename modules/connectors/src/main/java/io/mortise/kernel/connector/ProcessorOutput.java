// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ProcessorMemory.Reservation;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * The runtime's {@link Output}, which holds a task's effects until they are taken. Not thread-safe.
 */
final class ProcessorOutput implements Output, AutoCloseable {
    /** No further record is accepted once this much waits for a commit, unless there is state. */
    private static final long MAX_PENDING_BYTES = 64 << 20;

    /** Further output for each byte of state, because a task may emit all its entries at once. */
    private static final int PENDING_BYTES_PER_STATE_BYTE = 4;

    private final List<String> topics;
    private final List<String> counters;
    private final Map<String, Long> increments = new HashMap<>();
    private final ProcessorState state;
    private final ProcessorTables tables;

    /** The heap of the records beyond {@link #MAX_PENDING_BYTES}. */
    private final Reservation memory;

    private final Consumer<List<SourceRecord>> admission;
    private final Consumer<String> warnings;
    private List<SourceRecord> emitted = new ArrayList<>();
    private long pendingBytes;
    private Input input = Input.MORE;
    private @Nullable InputLag lag;
    private List<SinkPartition> preferred = List.of();

    /** What follows the records that a task has received. */
    enum Input {
        MORE,
        CAUGHT_UP,
        /** A trial run has no more records. */
        ENDED
    }

    /**
     * Creates an output.
     *
     * @param admission receives the records of each call, and throws to refuse them all
     * @param warnings receives the messages of {@link #warn}
     */
    ProcessorOutput(
            TaskGroup group,
            ProcessorConnector connector,
            ProcessorState state,
            ProcessorTables tables,
            Consumer<List<SourceRecord>> admission,
            Consumer<String> warnings) {
        this.topics = List.copyOf(connector.outputs(group.settings().connector()));
        this.counters = List.copyOf(connector.counters(group.settings().connector()));
        this.memory =
                group.services()
                        .memory()
                        .reserve("the output of one batch", "Lower batch.max.records");
        this.tables = tables;
        this.state = state;
        this.admission = admission;
        this.warnings = warnings;
    }

    @Override
    public void emit(SourceRecord record) {
        emitAll(List.of(record));
    }

    @Override
    public void emitAll(List<SourceRecord> records) {
        long bytes = pendingBytes;
        for (SourceRecord record : records) {
            check(record, bytes);
            bytes += SinkBatch.sizeOf(record.key(), record.value(), record.headers());
        }
        admission.accept(records);
        emitted.addAll(records);
        pendingBytes = bytes;
    }

    private void check(SourceRecord record, long precedingBytes) {
        if (!topics.contains(record.topic())) {
            throw new IllegalStateException(
                    "topic " + record.topic() + " is not among the processor's outputs " + topics);
        }
        if (record.position() != null) {
            throw new IllegalStateException("an emitted record must not have a position");
        }
        long maxBytes = MAX_PENDING_BYTES + PENDING_BYTES_PER_STATE_BYTE * state.bytes();
        if (precedingBytes >= maxBytes) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the output of one batch exceeds "
                            + maxBytes
                            + " bytes: lower batch.max.records, or make the results smaller");
        }
        memory.resize(Math.max(0, precedingBytes - MAX_PENDING_BYTES));
    }

    @Override
    public void increment(String counter) {
        if (!counters.contains(counter)) {
            throw new IllegalStateException(
                    counter + " is not among the processor's counters " + counters);
        }
        increments.merge(counter, 1L, Long::sum);
    }

    @Override
    public void warn(String message) {
        warnings.accept(message);
    }

    @Override
    public Map<String, String> state() {
        return state.committed();
    }

    @Override
    public void setState(String key, @Nullable String value) {
        state.set(key, value);
    }

    @Override
    public void reserveHeap(long bytes) {
        state.declareTaskHeap(bytes);
    }

    @Override
    public byte @Nullable [] lookup(String table, String key) {
        return tables.lookup(table, key);
    }

    @Override
    public boolean caughtUp() {
        return input == Input.CAUGHT_UP;
    }

    @Override
    public long lagNanos(SinkPartition partition) {
        return lag == null ? Long.MAX_VALUE : lag.nanos(partition);
    }

    @Override
    public void prefer(List<SinkPartition> partitions) {
        preferred = List.copyOf(partitions);
    }

    @Override
    public boolean endOfInput() {
        return input == Input.ENDED;
    }

    /** Calls a task's {@code flush} or {@code finish}, during which it can ask what follows. */
    void flush(Callable<?> flush, Input following, @Nullable InputLag inputLag) throws Exception {
        lag = inputLag;
        input = following;
        try {
            if (flush.call() != null) {
                throw new IllegalStateException("a processor's flush and finish must return null");
            }
        } finally {
            input = Input.MORE;
            lag = null;
        }
    }

    /** Removes and returns the partitions that the task wants to receive next. */
    List<SinkPartition> takePreferred() {
        List<SinkPartition> taken = preferred;
        preferred = List.of();
        return taken;
    }

    /** Removes and returns the increments, by counter. */
    Map<String, Long> takeIncrements() {
        Map<String, Long> taken = Map.copyOf(increments);
        increments.clear();
        return taken;
    }

    /** Removes and returns the emitted records. */
    List<SourceRecord> take() {
        List<SourceRecord> taken = emitted;
        emitted = new ArrayList<>();
        pendingBytes = 0;
        memory.release();
        return taken;
    }

    /** Discards the emitted records and the state. */
    @Override
    public void close() {
        take();
        state.close();
    }
}
