// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;

/**
 * Keeps the most recently used values, and loads each once for all who wait for it. Thread-safe.
 */
final class MemoryCache<K, V> {
    private final long maxBytes;
    private final ToIntFunction<V> size;
    private final LinkedHashMap<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<K, Transfer<V>> loading = new HashMap<>();
    private long bytes;

    MemoryCache(long maxBytes, ToIntFunction<V> size) {
        this.maxBytes = maxBytes;
        this.size = size;
    }

    /** Returns the transfer of a value, which somebody must run. */
    synchronized Transfer<V> request(K key, Callable<V> loader) {
        V present = values.get(key);
        return present != null
                ? new Transfer<>(() -> present)
                : loading.computeIfAbsent(key, _ -> new Transfer<>(() -> load(key, loader)));
    }

    private V load(K key, Callable<V> loader) throws Exception {
        try {
            V value = loader.call();
            put(key, value);
            return value;
        } finally {
            synchronized (this) {
                loading.remove(key);
            }
        }
    }

    synchronized void put(K key, V value) {
        remove(key);
        values.put(key, value);
        bytes += size.applyAsInt(value);
        while (bytes > maxBytes) {
            remove(values.firstEntry().getKey());
        }
    }

    private void remove(K key) {
        V removed = values.remove(key);
        bytes -= removed == null ? 0 : size.applyAsInt(removed);
    }
}
