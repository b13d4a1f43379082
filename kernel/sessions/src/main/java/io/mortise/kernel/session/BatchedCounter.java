// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.spi.plugin.Metrics.Counter;

/**
 * Collects the increments of one event loop, so that a run of deliveries updates a shared counter
 * only once. Confined to that loop.
 */
final class BatchedCounter {
    private final Counter counter;
    private long pending;

    BatchedCounter(Counter counter) {
        this.counter = counter;
    }

    void increment() {
        pending++;
    }

    void flush() {
        if (pending > 0) {
            counter.add(pending);
            pending = 0;
        }
    }
}
