// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;

/**
 * Collects the records and the changes of state that a task of a {@link ProcessorConnector}
 * produces, until the broker commits them. Methods may be called only from within the task's {@code
 * start}, {@code put}, {@code flush} and {@code finish}, on the calling thread.
 */
@ProviderType
public interface Output {
    /** The default of {@link ProcessorConnector#maxStateBytes}. */
    int MAX_STATE_BYTES = 8 << 20;

    /** The bytes that each entry of the state counts in addition to its key and value. */
    int STATE_ENTRY_BYTES = 16;

    /**
     * Adds a record to the next commit. Records keep their order within each partition. Formats and
     * transforms do not apply to it, and its position must be null. May block.
     *
     * @throws IllegalArgumentException if this record can never be written, for example because it
     *     is too large. Nothing was emitted, so the task may reject its input and continue. The
     *     task must let any other exception propagate
     */
    void emit(SourceRecord record);

    /**
     * Adds several records to the next commit, as {@link #emit} does.
     *
     * @throws IllegalArgumentException if one of them can never be written. The broker has then
     *     emitted none of them
     */
    void emitAll(List<SourceRecord> records);

    /**
     * Increments a counter when the next commit succeeds, so a retry counts nothing twice.
     *
     * @throws IllegalStateException if the name is not among {@link ProcessorConnector#counters}
     */
    void increment(String counter);

    /**
     * Reports a likely mistake that does not stop the task. The log and the connector's status show
     * the first such message, until the task is replaced. Later ones are ignored, so a task may
     * call this for each record. A trial run shows none.
     */
    void warn(String message);

    /**
     * Returns an immutable copy of the state as of the last commit. A large state is decoded as it
     * is read. A task should not keep the map, which holds on to memory that later commits free.
     */
    Map<String, String> state();

    /**
     * Adds a change of the state to the next commit.
     *
     * @param value the new value, or null to remove the entry
     * @throws IllegalStateException if {@link ProcessorConnector#stateSignature} is empty
     */
    void setState(String key, @Nullable String value);

    /**
     * Declares the heap that the task's own copy of the state takes now. A task whose state can
     * grow much within a batch, or is much larger than its text, calls this cheap method after each
     * record. If the broker has no room, it throws an exception that the task must let propagate.
     */
    void reserveHeap(long bytes);

    /**
     * Returns the current value of a row of a table. Tables change only between batches. A row that
     * was committed before an input record was written is visible to that record, unless it has
     * changed again.
     *
     * @param table one of {@link ProcessorConnector#tables}
     * @param key the row's key, as {@link ProcessorConnector#tableKey} returns it
     * @return null if there is no such row. Otherwise the same array until the row changes, so a
     *     task can cache what it derives from it. The task must not modify the array
     * @throws IllegalStateException if the processor has not declared the table
     */
    byte @Nullable [] lookup(String table, String key);

    /**
     * Returns true if the task has received all records that were stored when its latest batch was
     * read, and no input has an open transaction. Can be true only in {@link SinkTask#flush}.
     */
    boolean caughtUp();

    /**
     * Returns how far the task is behind in one input: it has received all records that were stored
     * there more than this many nanoseconds ago. The lag grows while a transaction is open there.
     *
     * @return {@link Long#MAX_VALUE} if it is unknown, as it is outside {@link SinkTask#flush}
     */
    long lagNanos(SinkTask.SinkPartition partition);

    /**
     * Asks for the next batch to come from the first of these inputs that has records, instead of
     * from the merge by timestamp. A task uses this hint if its state grows while it waits for a
     * partition. Records that are merged in append order keep that order.
     */
    void prefer(List<SinkTask.SinkPartition> partitions);

    /**
     * Returns true in the last {@link SinkTask#flush} of a trial run. The task should then emit
     * what it has held back, such as open windows. Always false for a running connector.
     */
    boolean endOfInput();
}
