// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;

/**
 * One running task. All calls come from one thread at a time, with the plugin's loader as context
 * loader, and may block. A failure is thrown: {@link RetriableException} is tried again with
 * growing pauses (after {@link #stop} and a new {@link #start}), everything else fails the
 * connector until an operator restarts it.
 *
 * <p>What becomes of a record that the other system will never take is decided here and not by the
 * broker: only the connector knows which record of a batch was refused for its data, and rows,
 * offsets and the decision belong to one transaction. Connectors have the setting {@code
 * errors.tolerance} for it: {@code none} throws a {@link RejectedRecordException} at the first such
 * record after those before it are written, {@code all} hands it to {@link Rejections} and goes on.
 */
@ConsumerType
public interface SinkTask extends AutoCloseable {
    /**
     * Connects.
     *
     * @return the next offset to deliver per partition, as stored with the data in the other
     *     system, of all partitions that it knows: dead letters that are tried again come from
     *     others than those that were asked for. A partition that is absent begins at the log's
     *     start, or where the broker knows it to be if it keeps the positions
     */
    Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception;

    /**
     * Writes records of one or several partitions, in order per partition, with their offsets in
     * one transaction. When it returns, they are safe.
     *
     * @param rejections told of records that cannot ever be written, before their offsets are
     *     committed
     */
    void put(List<SinkRecord> records, Rejections rejections) throws Exception;

    /**
     * Asked after each {@link #put}, and at least every second while nothing comes: for sinks that
     * gather records before they write them.
     *
     * @return the next offset per partition, behind what is safe; null: all that was put is
     */
    default @Nullable Map<SinkPartition, Long> flush() throws Exception {
        return null;
    }

    /**
     * The last call before {@link #stop}, unless the task has failed: a sink that gathers records
     * may write what it has.
     *
     * @return as {@link #flush}
     */
    default @Nullable Map<SinkPartition, Long> finish() throws Exception {
        return flush();
    }

    /**
     * Changes positions that the other system keeps; called after {@link #start} and followed by
     * {@link #stop}. Those of a sink that keeps none are the broker's to change.
     */
    default void moveTo(Map<SinkPartition, Long> positions) throws Exception {
        throw new UnsupportedOperationException("this connector's positions cannot be changed");
    }

    /**
     * Identifies the row that a record would replace or delete, without writing anything. Called
     * only if the connector {@link SinkConnector#replacesRows}.
     *
     * @return an object that is equal for all records of one row, or null if the record replaces
     *     nothing or is invalid
     */
    default @Nullable Object rowKey(SinkRecord record) {
        return null;
    }

    /** Disconnects; may be followed by {@link #start}. */
    void stop();

    @Override
    void close();

    /** A partition of a topic. */
    record SinkPartition(String topic, int partition) {}

    /** Takes what the other system will never take. */
    interface Rejections {
        /**
         * Counts and reports records, and keeps them as dead letters if the connector is to. They
         * are safe when it returns.
         *
         * @throws io.mortise.spi.RefusedException they cannot be kept now: commit nothing, and pass
         *     it on
         */
        void add(List<RejectedRecord> records);
    }

    /** A record that the other system will never take. */
    record RejectedRecord(SinkRecord source, String why) {}
}
