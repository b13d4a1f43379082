// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import java.io.IOException;

/** Buffers the records of one partition for one S3 object. Not thread-safe. */
final class ObjectBody {
    private final String name;
    private final long begunNanos;
    private final long firstOffset;
    private final long firstMillis;
    private final ObjectFormat.Encoder encoder;
    private long nextOffset;
    private long records;
    private long plainBytes;

    ObjectBody(String name, SinkRecord first, ObjectFormat.Encoder encoder, long nowNanos) {
        this.name = name;
        this.begunNanos = nowNanos;
        this.firstOffset = first.offset();
        this.nextOffset = first.offset();
        this.firstMillis = first.timestampMillis();
        this.encoder = encoder;
    }

    void add(SinkRecord record) throws RecordMappingException, IOException {
        plainBytes += encoder.add(record);
        records++;
        nextOffset = record.offset() + 1;
    }

    /** Advances the offset past a rejected record without adding it. */
    void pass(SinkRecord record) {
        nextOffset = record.offset() + 1;
    }

    String name() {
        return name;
    }

    long firstOffset() {
        return firstOffset;
    }

    /** The timestamp of the first record. */
    long firstMillis() {
        return firstMillis;
    }

    /** Returns the offset after the last record that was added or skipped. */
    long nextOffset() {
        return nextOffset;
    }

    long records() {
        return records;
    }

    long plainBytes() {
        return plainBytes;
    }

    long ageNanos(long nowNanos) {
        return nowNanos - begunNanos;
    }

    /** Returns the encoded object. No records can be added afterwards. */
    byte[] finish() throws IOException {
        return encoder.finish();
    }
}
