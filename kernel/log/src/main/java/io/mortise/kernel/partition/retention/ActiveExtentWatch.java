// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.retention;

import io.mortise.spi.storage.LogExtent;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to look for deleted batches in the active extent of a log. A closed extent is freed
 * when its last record expires, but an active one that receives a slow stream of records would keep
 * its deleted batches until it is full. Used only by the periodic retention check.
 */
final class ActiveExtentWatch {
    /** An extent that fills within this time is freed soon enough without a rewrite. */
    private static final long FILLING_NANOS = TimeUnit.MINUTES.toNanos(10);

    private long baseOffset = -1;
    private long activeSinceNanos;
    private long examinedStart = -1;

    /**
     * Returns true if the start offset has advanced within an extent that has been active for
     * {@code segment.ms}, or for ten minutes if that is shorter.
     */
    boolean isDue(List<LogExtent> extents, long start, long segmentMillis, long nowNanos) {
        if (extents.isEmpty()) {
            return false;
        }
        LogExtent active = extents.getLast();
        if (active.baseOffset() != baseOffset) {
            baseOffset = active.baseOffset();
            activeSinceNanos = nowNanos;
        }
        long patienceNanos = Math.min(FILLING_NANOS, TimeUnit.MILLISECONDS.toNanos(segmentMillis));
        return extents.size() == 1
                && start > baseOffset
                && start != examinedStart
                && active.sizeBytes() >= ExtentShrinking.MIN_FREED_BYTES
                && nowNanos - activeSinceNanos >= patienceNanos;
    }

    /** Records that nothing is left to do until the start offset advances again. */
    void examined(long start) {
        examinedStart = start;
    }
}
