// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Emits records, and measures how much waits for the next commit. */
final class ResultWriter {
    private static final int RECORD_OVERHEAD_BYTES = 64;

    private final Output output;
    private long pendingBytes;

    ResultWriter(Output output) {
        this.output = output;
    }

    static long sizeOf(SourceRecord record) {
        long bytes = RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += header.name().length() + length(header.value());
        }
        return bytes;
    }

    void emit(SourceRecord record) {
        output.emit(record);
        pendingBytes += sizeOf(record);
    }

    /** Emits all records, or none if one of them is rejected. */
    void emitAll(List<SourceRecord> records) {
        output.emitAll(records);
        for (SourceRecord record : records) {
            pendingBytes += sizeOf(record);
        }
    }

    long pendingBytes() {
        return pendingBytes;
    }

    void flushed() {
        pendingBytes = 0;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
