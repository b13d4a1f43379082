// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

import java.util.concurrent.atomic.AtomicLong;

/** Counts a task's records for its status and for the broker's metrics. Thread-safe. */
final class TaskCounts {
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final Counter allCarried;
    private final Counter allRejected;

    /**
     * Registers the counters of a task.
     *
     * @param labels the task's metric labels as alternating names and values
     */
    TaskCounts(Metrics metrics, String... labels) {
        allCarried =
                metrics.counter(
                        "mortise_connector_records_total",
                        "Records written to the external system or to topics",
                        labels);
        allRejected =
                metrics.counter(
                        "mortise_connector_rejected_records_total",
                        "Records that were rejected and skipped",
                        labels);
    }

    /** Counts records that were written to the external system or, by a source, to topics. */
    void written(long records) {
        written.addAndGet(records);
        allCarried.add(records);
    }

    /** Counts records that were rejected and skipped. */
    void rejected(long records) {
        rejected.addAndGet(records);
        allRejected.add(records);
    }

    /** Returns the number of records written since the task started. */
    long written() {
        return written.get();
    }

    /** Returns the number of records rejected since the task started. */
    long rejected() {
        return rejected.get();
    }
}
