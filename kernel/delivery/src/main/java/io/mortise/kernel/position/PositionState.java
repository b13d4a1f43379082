// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.state.IncrementalState;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/** The state stored under one name. Guarded by its shard's lock. */
final class PositionState extends IncrementalState {
    /** The heap of an entry apart from its characters: two strings and a node of the map. */
    private static final int ENTRY_HEAP_BYTES = 128;

    /** The epoch of the latest writer. */
    long epoch;

    /** Changed only by {@link #set}. */
    final Map<String, String> texts = new HashMap<>();

    private long heapBytes;

    /**
     * The producers whose transactions may still lack a marker in some partition, by producer id.
     */
    final Map<Long, ProducerTransactions> producers = new HashMap<>();

    /** Changes a text. A null value removes its key. */
    void set(String key, @Nullable String text) {
        String old = text == null ? texts.remove(key) : texts.put(key, text);
        heapBytes += sizeOf(key, text) - sizeOf(key, old);
    }

    /** Estimates the heap that the texts take. */
    long heapBytes() {
        return heapBytes;
    }

    private static long sizeOf(String key, @Nullable String text) {
        return text == null ? 0 : (long) ENTRY_HEAP_BYTES + key.length() + text.length();
    }
}
