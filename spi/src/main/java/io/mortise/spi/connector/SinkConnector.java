// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/** A connector that transfers records from topics to an external system. */
@ConsumerType
public interface SinkConnector extends Connector {
    /** Creates a task, which does not connect until {@link SinkTask#start} is called. */
    SinkTask task(TaskContext context);

    /**
     * Returns true if the external system stores the positions together with the data, and {@link
     * SinkTask#start} returns them. Otherwise the broker stores the positions after {@link
     * SinkTask#put} and {@link SinkTask#flush}.
     */
    default boolean keepsPositions(Settings settings) {
        return false;
    }

    /**
     * Returns true if a record is written correctly although another record with the same partition
     * and offset was written before. That is not so if offsets are part of ids or file names.
     * Applies only if {@link #keepsPositions} returns true.
     *
     * <p>A log reuses offsets after it has lost its newest records, for example by a restore. If
     * this method returns true, the broker then calls {@link SinkTask#moveTo} and resumes at the
     * first new record. Otherwise the connector fails until an operator sets its positions.
     */
    default boolean acceptsReusedOffsets(Settings settings) {
        return false;
    }

    /**
     * Returns how the external system recognizes a record that it has received before. Applies only
     * if {@link #keepsPositions} returns false.
     */
    default RecordIdentity recordIdentity(Settings settings) {
        return RecordIdentity.OTHER;
    }

    /**
     * Returns true if offsets must increase within each partition, in which case the sink waits at
     * an open transaction.
     *
     * <p>If this returns false, the sink receives the records that follow an open transaction
     * without waiting, and the transaction's records when it commits. {@link SinkTask#flush} must
     * then return the offset of the last durable record plus one, where "last" refers to the order
     * in which the records were passed to {@code put}.
     *
     * <p>This method is not called if {@link #keepsPositions} returns true. If the result changes
     * to true, the records that follow a skipped transaction are passed to {@code put} again.
     */
    default boolean needsOffsetOrder(Settings settings) {
        return true;
    }

    /**
     * Returns true if a record can replace or delete what an earlier record wrote. The broker then
     * merges the partitions of each topic in append order. It uses {@link SinkTask#rowKey} to
     * report a row whose records have no certain order, and to reject a replayed dead letter that a
     * newer record has superseded.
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

    /**
     * Returns true if a replayed dead letter must have the timestamp of the original record.
     * Otherwise it has the time of its rejection.
     */
    default boolean needsOriginalTimestamps() {
        return false;
    }

    /**
     * Returns true if the sink needs to know who published each record. {@link SinkRecord#headers}
     * then includes the {@link PublisherHeaders} that the broker stored with the record, and never
     * a client's own header with one of those names. A {@link ProcessorConnector} cannot read a
     * topic that does not store them.
     */
    default boolean needsPublisher(Settings settings) {
        return false;
    }

    /**
     * Returns true if the sink needs to know which records were published as retained MQTT
     * messages. {@link SinkRecord#headers} of those then includes {@code m.r}, and never a client's
     * own header with that name.
     */
    default boolean needsRetainFlag(Settings settings) {
        return false;
    }

    /**
     * Returns true if the sink passes records on as messages, to another broker or topic. It then
     * receives no expired message, and each one with a lifetime has its {@linkplain MessageDeadline
     * deadline} in {@link SinkRecord#headers}.
     *
     * @since 1.4
     */
    default boolean forwardsMessages(Settings settings) {
        return false;
    }

    /**
     * Returns true if the sink needs the properties of messages that were published with AMQP.
     * {@link SinkRecord#headers} of those then includes {@code m.a}, and never a client's own
     * header with that name.
     *
     * @since 1.4
     */
    default boolean needsAmqpProperties(Settings settings) {
        return false;
    }

    /**
     * Returns true if the sink reads the fields of values, and rejects a value that is not JSON.
     * Unless {@code value.format} is set, the broker then decodes the values of topics that have
     * the config {@code value.schema.subject}. A sink that can write any bytes must return false,
     * because its output would change with that config.
     *
     * @since 1.5
     */
    default boolean needsJson(Settings settings) {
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

    /**
     * The identity of a record in the external system. This decides what happens after a log has
     * lost exported records, whose offsets new records reuse.
     */
    enum RecordIdentity {
        /** Offsets play no part. The sink resumes at the first new record. */
        OTHER,
        /**
         * The offset is part of an id or version. The connector fails until an operator sets its
         * positions.
         */
        OFFSET,
        /**
         * The sink resumes at the first new record, and tells it from the lost one by {@link
         * TaskContext#logBranch}.
         */
        OFFSET_AND_BRANCH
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
