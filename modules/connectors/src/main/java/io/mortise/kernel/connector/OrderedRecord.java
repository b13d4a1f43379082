// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.connector.SinkRecord;

/**
 * A record with its place in the order across partitions.
 *
 * @param stamp the record's {@link OrderStamp}, which may be {@link OrderStamp#NONE}
 * @param mergeKey the key by which the record is merged. It equals {@link #order}, unless a stamped
 *     record that follows in the same partition shows that the timestamp is too late
 */
public record OrderedRecord(SinkRecord record, long stamp, long mergeKey) {
    private static final long MAX_MILLIS = Long.MAX_VALUE / OrderStamp.ofMillis(1);

    OrderedRecord(SinkRecord record, long stamp) {
        this(record, stamp, order(record, stamp));
    }

    boolean isStamped() {
        return stamp != OrderStamp.NONE;
    }

    /**
     * Returns the stamp, or else the timestamp on the scale of stamps. Queues and sessions use the
     * timestamp of the batch, and none from the future. That would mix up the updates of a row that
     * one Kafka producer spreads over several partitions.
     */
    long order() {
        return order(record, stamp);
    }

    private static long order(SinkRecord record, long stamp) {
        return stamp != OrderStamp.NONE
                ? stamp
                : OrderStamp.ofMillis(Math.clamp(record.timestampMillis(), 0, MAX_MILLIS));
    }
}
