// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.SinkRecord;

/**
 * Encodes a record's partition and offset as one long, which fits into the stored form of {@link
 * Aggregate.Partial}. Zero means unknown, and is what release 0.7.0 stores.
 */
final class RecordPlace {
    private static final long PARTITIONS = 100_000;

    private RecordPlace() {}

    static long of(SinkRecord record) {
        return record.partition() < PARTITIONS && record.offset() < Long.MAX_VALUE / PARTITIONS
                ? record.offset() * PARTITIONS + record.partition() + 1
                : 0;
    }

    static String describe(long place) {
        return place <= 0
                ? "an earlier record"
                : "the record in partition %d at offset %d"
                        .formatted((place - 1) % PARTITIONS, (place - 1) / PARTITIONS);
    }
}
