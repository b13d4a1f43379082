// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;

/** A pool of the small and large buffers in which rounds stage their appends. Thread-safe. */
final class StagingPool {
    private static final int SMALL = 4 << 10;

    private final int large;
    private final long maxBytes;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Chunk> freeSmall = new ArrayDeque<>();
    private final ArrayDeque<Chunk> freeLarge = new ArrayDeque<>();
    private long usedBytes;
    private long freeBytes;

    StagingPool(int greatestAppend, long maxBytes) {
        this.large = Math.max(SMALL, greatestAppend);
        this.maxBytes = maxBytes;
    }

    /** Returns true if the staged data should be written before more is staged. */
    boolean full() {
        lock.lock();
        try {
            return usedBytes >= maxBytes;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns a chunk with room for {@code bytes}. Only a log's first chunk in a round may be
     * small.
     */
    Chunk take(int bytes, boolean first) {
        lock.lock();
        try {
            boolean small = first && bytes <= SMALL;
            Chunk chunk = (small ? freeSmall : freeLarge).poll();
            if (chunk == null) {
                chunk = new Chunk(small ? SMALL : large);
            } else {
                freeBytes -= chunk.buffer.capacity();
            }
            usedBytes += chunk.buffer.capacity();
            return chunk;
        } finally {
            lock.unlock();
        }
    }

    void give(Chunk chunk) {
        chunk.extent = null;
        chunk.file = null;
        int capacity = chunk.buffer.capacity();
        lock.lock();
        try {
            usedBytes -= capacity;
            if (freeBytes + capacity <= maxBytes) {
                freeBytes += capacity;
                (capacity < large ? freeSmall : freeLarge).push(chunk);
            }
        } finally {
            lock.unlock();
        }
    }
}
