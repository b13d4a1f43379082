// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Finds a row that is written from two partitions of a topic in an order that may be wrong. Only
 * the most recently written rows are remembered. Not thread-safe.
 */
final class RowOrderCheck {
    /** Timestamps that are closer than this are not trusted, because producers' clocks differ. */
    private static final long UNCERTAINTY = OrderStamp.ofMillis(1_000);

    private static final int MAX_ROWS = 20_000;
    private static final long MAX_BYTES = 8 << 20;

    private final Function<SinkRecord, @Nullable Object> rowKey;
    private final boolean rowsFromValues;

    /** The last record of each row, least recently written first. */
    private final SequencedMap<Row, OrderedRecord> latest = new LinkedHashMap<>();

    private long bytes;

    private record Row(String topic, Object key) {}

    /**
     * Creates a check.
     *
     * @param rowKey see {@link io.mortise.spi.connector.SinkTask#rowKey}
     * @param rowsFromValues false if the record's key identifies the row, so that a record with a
     *     key need not be parsed
     */
    RowOrderCheck(Function<SinkRecord, @Nullable Object> rowKey, boolean rowsFromValues) {
        this.rowKey = rowKey;
        this.rowsFromValues = rowsFromValues;
    }

    /**
     * Checks records in the order in which they are written.
     *
     * @return a warning for the operator, or an empty string if the order is certain
     */
    String check(List<OrderedRecord> records) {
        for (OrderedRecord next : records) {
            OrderedRecord previous = remember(next);
            if (previous != null && isUncertain(previous, next) && isSameRow(previous, next)) {
                return ("%s and %s are for the same row, and their order is uncertain, so the row"
                                + " may hold the older value. Give all records of a row the same"
                                + " key, or use a topic with one partition; then restart the"
                                + " connector")
                        .formatted(place(previous.record()), place(next.record()));
            }
        }
        return "";
    }

    /** Stores the latest record of a row, and returns the previous one or null. */
    private @Nullable OrderedRecord remember(OrderedRecord next) {
        SinkRecord record = next.record();
        byte[] key = record.key();
        Object row = rowsFromValues || key == null ? rowKey.apply(record) : ByteBuffer.wrap(key);
        if (row == null) {
            return null;
        }
        OrderedRecord previous = latest.putLast(new Row(record.topic(), row), next);
        bytes += SinkBatch.sizeOf(record);
        bytes -= previous == null ? 0 : SinkBatch.sizeOf(previous.record());
        while (latest.size() > MAX_ROWS || bytes > MAX_BYTES) {
            bytes -= SinkBatch.sizeOf(latest.pollFirstEntry().getValue().record());
        }
        return previous;
    }

    private static boolean isUncertain(OrderedRecord previous, OrderedRecord next) {
        long margin = previous.isStamped() && next.isStamped() ? 0 : UNCERTAINTY;
        return previous.record().partition() != next.record().partition()
                && next.order() - previous.order() < margin;
    }

    private boolean isSameRow(OrderedRecord previous, OrderedRecord next) {
        Object row = rowKey.apply(next.record());
        return row != null && row.equals(rowKey.apply(previous.record()));
    }

    private static String place(SinkRecord record) {
        return record.topic() + "-" + record.partition() + " offset " + record.offset();
    }
}
