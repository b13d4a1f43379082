// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

/**
 * Computes the default of {@code eventLoops}. The JVM applies a container's limits to both inputs.
 */
public final class EventLoops {
    /** Each loop may decompress a batch of 64 MB at any time. */
    private static final long HEAP_BYTES_PER_LOOP = 128L << 20;

    private static final int MAX_DEFAULT = 64;

    private EventLoops() {}

    /** Returns the default for the processors and the heap of this process. */
    public static int ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        return of(runtime.availableProcessors(), runtime.maxMemory());
    }

    /**
     * Half of the cores are left to the writers, the queues, replication and the other protocols.
     */
    static int of(int cores, long maxHeapBytes) {
        long affordable = Math.min(cores / 2, maxHeapBytes / HEAP_BYTES_PER_LOOP);
        return Math.clamp(affordable, Math.min(2, cores), MAX_DEFAULT);
    }
}
