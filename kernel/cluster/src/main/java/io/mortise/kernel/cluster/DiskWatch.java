// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.partition.core.EngineWriter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether this node's disks are slow, from regular samples of the writes in progress. It
 * counts samples and not elapsed time, so that a pause of the process is not blamed on a disk. One
 * thread at a time samples; the queries are thread-safe.
 */
final class DiskWatch {
    private static final int SLOW_FORCE_SECONDS = 1;

    /** No acknowledgement waits for an engine's round, which may force many files. */
    private static final int SLOW_ROUND_SECONDS = 5;

    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long intervalNanos;
    private volatile String lastProblem = "";
    private volatile long slowNanos;
    private long quietNanos;

    DiskWatch(long intervalNanos) {
        this.intervalNanos = intervalNanos;
    }

    /**
     * Takes a sample.
     *
     * @param forcingNanos how long the current force of the Raft log has taken
     */
    void sample(long forcingNanos, List<EngineWriter> writers) {
        String found = slowWrite(forcingNanos, writers);
        quietNanos = found == null ? quietNanos + intervalNanos : 0;
        if (found != null) {
            long total = slowNanos + intervalNanos;
            lastProblem = found;
            slowNanos = total;
        } else if (quietNanos >= RECOVERED_NANOS) {
            slowNanos = 0;
        }
    }

    private static @Nullable String slowWrite(long forcingNanos, List<EngineWriter> writers) {
        if (forcingNanos > TimeUnit.SECONDS.toNanos(SLOW_FORCE_SECONDS)) {
            return "forcing the Raft log takes more than " + SLOW_FORCE_SECONDS + " s";
        }
        for (EngineWriter writer : writers) {
            if (writer.roundNanos() > TimeUnit.SECONDS.toNanos(SLOW_ROUND_SECONDS)) {
                return "writing to %s takes more than %d s"
                        .formatted(writer.directoryPath(), SLOW_ROUND_SECONDS);
            }
        }
        return null;
    }

    /** Describes a disk that has been slow for more than a moment, or returns null. */
    @Nullable String problem() {
        return slowNanos >= ALARM_NANOS ? lastProblem : null;
    }

    /** Returns true if the problem has cost more time than a failover would. */
    boolean warrantsHandover() {
        return slowNanos >= HANDOVER_NANOS;
    }
}
