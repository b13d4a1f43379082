// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.PackId;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The packs that this node has recently written or read whole. Thread-safe. */
final class PackCache {
    private static final long MAX_BYTES =
            Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    interface Loader {
        byte[] load() throws IOException;
    }

    /** The content is null if the load has failed. */
    private record Entry(int bytes, long nanos, CompletableFuture<byte @Nullable []> content) {}

    private final Clock clock;
    private final Semaphore loadingBytes = new Semaphore((int) (MAX_BYTES / 2));

    // Guarded by this.
    private final LinkedHashMap<PackId, Entry> entries = new LinkedHashMap<>();
    private long bytes;

    PackCache(Clock clock) {
        this.clock = clock;
    }

    void put(PackId pack, byte[] content) {
        var entry = new Entry(content.length, clock.nanoTime(), new CompletableFuture<>());
        entry.content.complete(content);
        add(pack, entry);
    }

    /** Returns true if {@link #find} would return a pack at once. */
    synchronized boolean has(PackId pack) {
        Entry entry = entries.get(pack);
        return entry != null && entry.content.getNow(null) != null;
    }

    /** Returns a pack or null, after waiting for a load in progress. */
    byte @Nullable [] find(PackId pack) {
        Entry entry;
        synchronized (this) {
            entry = entries.get(pack);
        }
        return entry == null ? null : entry.content.join();
    }

    /**
     * Like {@link #find}, but loads an absent pack once for all callers, unless too many loads are
     * in progress.
     */
    byte @Nullable [] load(PackId pack, int size, Loader loader) throws IOException {
        if (loadingBytes.tryAcquire(size)) {
            var entry = new Entry(size, clock.nanoTime(), new CompletableFuture<>());
            boolean added = add(pack, entry);
            try {
                if (added) {
                    entry.content.complete(loader.load());
                    return entry.content.join();
                }
            } finally {
                loadingBytes.release(size);
                if (added && entry.content.complete(null)) {
                    remove(pack);
                }
            }
        }
        return find(pack);
    }

    private synchronized boolean add(PackId pack, Entry entry) {
        if (entries.putIfAbsent(pack, entry) != null) {
            return false;
        }
        bytes += entry.bytes;
        evict();
        return true;
    }

    synchronized void remove(PackId pack) {
        Entry removed = entries.remove(pack);
        bytes -= removed == null ? 0 : removed.bytes;
    }

    /** Drops the oldest packs. Also called periodically. */
    synchronized void evict() {
        while (!entries.isEmpty()
                && (bytes > MAX_BYTES
                        || clock.nanoTime() - entries.firstEntry().getValue().nanos
                                > MAX_AGE_NANOS)) {
            remove(entries.firstEntry().getKey());
        }
    }
}
