// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The progress and pending replay request of a sink task, shared with other threads. Thread-safe.
 */
final class SinkProgress {
    private final RejectedRecords rejected;
    private final TaskCounts counts;
    private final AtomicReference<@Nullable Replay> replay = new AtomicReference<>();
    private volatile List<SinkReader> readers = List.of();
    private volatile String delay = "";
    private volatile String orderWarning = "";

    SinkProgress(TaskCounts counts, RejectedRecords rejected) {
        this.counts = counts;
        this.rejected = rejected;
    }

    RejectedRecords rejected() {
        return rejected;
    }

    TaskCounts counts() {
        return counts;
    }

    /** Returns the readers of the task's partitions. */
    List<SinkReader> readers() {
        return readers;
    }

    void reads(List<SinkReader> now) {
        readers = List.copyOf(now);
    }

    /** Returns the number of records that the external system does not have yet. */
    long lag() {
        long lag = 0;
        for (SinkReader reader : readers) {
            lag += reader.lag();
        }
        return lag;
    }

    /** Reports what the task is waiting for, or with an empty string that it is not waiting. */
    void delay(String description) {
        delay = description;
    }

    /** Reports that a row may hold an older value. The warning stays until the task is replaced. */
    void orderWarning(String warning) {
        orderWarning = warning;
    }

    boolean hasOrderWarning() {
        return !orderWarning.isEmpty();
    }

    /** Returns what the status shows if there is no error. May be empty. */
    String notice() {
        String waiting = delay;
        return waiting.isEmpty() ? orderWarning : waiting;
    }

    /** Returns the requested dead-letter replay, or null if there is none. */
    @Nullable Replay replay() {
        return replay.get();
    }

    void replay(Replay wanted) {
        replay.set(wanted);
    }

    /** Clears a finished replay, unless a newer one has been requested. */
    void replayed(Replay done) {
        replay.compareAndSet(done, null);
    }
}
