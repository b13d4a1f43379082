// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** A batch of records for a sink, with a strict limit on records and a soft limit on bytes. */
public final class SinkBatch {
    /** The soft limit on a batch's size. The task also holds the result of one log read. */
    private static final long MAX_BYTES = 8 << 20;

    /** The estimated object overhead of a record or header. */
    private static final int RECORD_BYTES = 100;

    private final List<SinkRecord> records = new ArrayList<>();
    private final List<OrderedRecord> merged = new ArrayList<>();
    private final int mostRecords;
    private final long maxBytes;
    private long bytes;

    SinkBatch(int mostRecords) {
        this(mostRecords, MAX_BYTES);
    }

    SinkBatch(int mostRecords, long maxBytes) {
        this.mostRecords = mostRecords;
        this.maxBytes = Math.clamp(maxBytes, 1, MAX_BYTES);
    }

    boolean full() {
        return records.size() >= mostRecords || bytes >= maxBytes;
    }

    void add(SinkRecord record) {
        records.add(record);
        bytes += sizeOf(record);
    }

    /** Adds a record that was merged with those of other partitions. */
    void addMerged(OrderedRecord next) {
        add(next.record());
        merged.add(next);
    }

    /** Estimates the memory that a record occupies. */
    public static long sizeOf(SinkRecord record) {
        return sizeOf(record.key(), record.value(), record.headers());
    }

    static long sizeOf(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
        long size =
                (long) RECORD_BYTES
                        + (key == null ? 0 : key.length)
                        + (value == null ? 0 : value.length);
        for (Header header : headers) {
            size += header.value().length + (long) RECORD_BYTES;
        }
        return size;
    }

    List<SinkRecord> records() {
        return records;
    }

    /** Returns the records that were added by {@link #addMerged}. */
    List<OrderedRecord> merged() {
        return merged;
    }
}
