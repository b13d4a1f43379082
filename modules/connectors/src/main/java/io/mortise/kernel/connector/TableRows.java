// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The latest value of each key of a table, as the bytes of its record. Not thread-safe. */
final class TableRows {
    /** The heap of a row apart from its content: a string, two arrays and a node of the map. */
    private static final int ROW_HEAP_BYTES = 104;

    private final Map<String, byte[]> rows = new HashMap<>();
    private final Function<byte[], String> keys;
    private final UnchangedFields unchanged;
    private long heapBytes;

    TableRows(Function<byte[], String> keys, UnchangedFields unchanged) {
        this.keys = keys;
        this.unchanged = unchanged;
    }

    byte @Nullable [] get(String key) {
        return rows.get(key);
    }

    long heapBytes() {
        return heapBytes;
    }

    void apply(SinkRecord record) {
        if (record.key() == null) {
            return;
        }
        String key = keys.apply(record.key());
        byte[] old = rows.get(key);
        byte[] value = record.value();
        if (value == null) {
            rows.remove(key);
        } else {
            value = unchanged.complete(value, record.headers(), old);
            rows.put(key, value);
        }
        heapBytes += sizeOf(key, value) - sizeOf(key, old);
    }

    private static long sizeOf(String key, byte @Nullable [] value) {
        return value == null
                ? 0
                : ROW_HEAP_BYTES + (long) Character.BYTES * key.length() + value.length;
    }
}
