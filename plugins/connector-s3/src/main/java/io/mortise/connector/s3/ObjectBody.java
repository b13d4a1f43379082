// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import java.io.IOException;

/** An object that is being gathered, of one partition. One thread. */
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

    /** A record that does not fit. */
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

    /** Behind the last record. */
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

    /** All bytes; nothing can be added after it. */
    byte[] finish() throws IOException {
        return encoder.finish();
    }
}
