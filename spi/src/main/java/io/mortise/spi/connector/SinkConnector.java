// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/** Carries records of topics to another system. */
@ConsumerType
public interface SinkConnector extends Connector {
    /** Makes a task, which connects at {@link SinkTask#start}. */
    SinkTask task(TaskContext context);

    /**
     * Whether the other system keeps positions with the data, as {@link SinkTask#start} answers
     * them. Otherwise the broker keeps them, after {@link SinkTask#put} and {@link SinkTask#flush}.
     */
    default boolean keepsPositions(Settings settings) {
        return false;
    }

    /**
     * Whether offsets have to rise within each partition; then the sink waits at a transaction that
     * is open. Otherwise it gets what lies behind that one meanwhile, and the transaction's records
     * when it commits; {@link SinkTask#flush} then answers with one past the offset of the last
     * record that is safe, in the order they were put. Not asked if it {@link #keepsPositions}. If
     * the answer turns to true, records behind a transaction that was passed over are put again.
     */
    default boolean needsOffsetOrder(Settings settings) {
        return true;
    }

    /**
     * Returns true if a record can replace or delete what an earlier record wrote. The broker then
     * merges the partitions of each topic by timestamp, and uses {@link SinkTask#rowKey} to reject
     * a replayed dead letter that a newer record has superseded.
     */
    default boolean replacesRows(Settings settings) {
        return false;
    }

    /**
     * Returns true if one task must read all partitions of a topic, because the records of one row
     * can be in any of them.
     */
    default boolean needsWholeTopics(Settings settings) {
        return false;
    }

    /** Returns how the sink receives the empty message that clears a retained MQTT message. */
    default RetainedClear retainedClear(Settings settings) {
        return RetainedClear.DELIVER;
    }

    /**
     * Shows what a task would write. May block and read from the other system, but must not change
     * anything there or disturb running tasks.
     *
     * @return one preview for each record, in the same order, or null if the sink has no preview
     */
    default @Nullable List<RecordPreview> preview(TaskContext context, List<SinkRecord> records)
            throws Exception {
        return null;
    }

    /** The ways to handle the empty message that clears a retained MQTT message. */
    enum RetainedClear {
        /** The sink receives a record with an empty value. */
        DELIVER,
        /** The sink receives a record without a value, or nothing if the message has no key. */
        TOMBSTONE,
        /** The sink receives nothing. */
        SKIP
    }
}
