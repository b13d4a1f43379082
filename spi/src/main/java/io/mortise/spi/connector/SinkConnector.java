// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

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
}
