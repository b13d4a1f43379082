// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import java.time.Duration;

/**
 * Adapts the size of a sink's batches to the speed of the line. A batch must end well within the
 * transaction timeout, but also last many round trips, because the line is idle during a commit.
 */
final class BatchLimit {
    private static final Duration TARGET = Duration.ofSeconds(6);
    private static final int BATCHES_PER_TIMEOUT = 4;
    private static final long INITIAL_BYTES = 64 << 10;
    private static final long MIN_BYTES = 4 << 10;

    private final long targetNanos;
    private long bytes = INITIAL_BYTES;

    BatchLimit(Duration transactionTimeout) {
        targetNanos =
                Math.min(TARGET.toNanos(), transactionTimeout.toNanos() / BATCHES_PER_TIMEOUT);
    }

    /** Returns the size of the next batch. */
    long bytes() {
        return bytes;
    }

    void succeeded(long batchBytes, long nanos) {
        double factor = (double) targetNanos / Math.max(1, nanos);
        // The limit applies before transforms, which can enlarge the records.
        long fitting = (long) (Math.min(batchBytes, bytes) * factor);
        if (factor >= 1) {
            bytes = Math.max(bytes, fitting); // A small batch measures only the latency.
        } else {
            // If latency alone exceeds the target, ever smaller batches would not help.
            bytes = Math.min(bytes, Math.max(fitting, INITIAL_BYTES / 2));
        }
    }

    /** Starts small again, because the line may now be much slower. */
    void failed() {
        bytes = Math.clamp(bytes / 2, MIN_BYTES, INITIAL_BYTES);
    }
}
