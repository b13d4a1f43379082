// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.state;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * One entry in a chunk of a {@code ChunkedState}: {@code LENGTH:KEYLENGTH:VALUE}, with a value
 * length of -1 for a deletion. Keys and values are {@linkplain StateText#pack packed}.
 */
public record ChunkEntry(
        String chunk, int start, int keyStart, int keyLength, int valueStart, int valueLength) {
    private static final char SEPARATOR = ':';
    private static final int DELETED = -1;

    public static void write(StringBuilder chunk, String key, @Nullable String value) {
        chunk.append(key.length()).append(SEPARATOR).append(key);
        if (value == null) {
            chunk.append(DELETED).append(SEPARATOR);
        } else {
            chunk.append(value.length()).append(SEPARATOR).append(value);
        }
    }

    public static ChunkEntry read(String chunk, int start) {
        int keyStart = chunk.indexOf(SEPARATOR, start) + 1;
        int keyLength = Integer.parseInt(chunk, start, keyStart - 1, 10);
        int valueStart = chunk.indexOf(SEPARATOR, keyStart + keyLength) + 1;
        int valueLength = Integer.parseInt(chunk, keyStart + keyLength, valueStart - 1, 10);
        return new ChunkEntry(chunk, start, keyStart, keyLength, valueStart, valueLength);
    }

    static List<ChunkEntry> readAll(String chunk) {
        List<ChunkEntry> entries = new ArrayList<>();
        for (int start = 0; start < chunk.length(); start += entries.getLast().length()) {
            entries.add(read(chunk, start));
        }
        return entries;
    }

    public String key() {
        return chunk.substring(keyStart, keyStart + keyLength);
    }

    boolean hasKey(String key) {
        return key.length() == keyLength && chunk.startsWith(key, keyStart);
    }

    boolean isDeletion() {
        return valueLength == DELETED;
    }

    /** Must not be called for a deletion. */
    public String value() {
        return chunk.substring(valueStart, valueStart + valueLength);
    }

    public int length() {
        return valueStart + Math.max(0, valueLength) - start;
    }
}
