// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.kernel.partition.settings.PartitionOptions;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Limits the total amount of log data that is replayed after a crash. Each log writes its state
 * file after {@link PartitionOptions#snapshotBytes}, but with that rule alone, the total would grow
 * with the number of partitions. Not thread-safe; may block.
 */
final class ReplayBound {
    /** The limit for all logs together, as a multiple of the limit for one log. */
    private static final int LOGS = 8;

    /**
     * The maximum number of state files per pass. Each costs two forces, which slow down the
     * writers on the same disk.
     */
    private static final int MAX_FILES_AT_ONCE = 1000;

    private record Backlog(PartitionLog log, long bytes) {}

    private final Collection<PartitionLog> logs;
    private final long boundBytes;

    /**
     * Creates the limit.
     *
     * @param logs a live view of the host's logs
     */
    ReplayBound(Collection<PartitionLog> logs, PartitionOptions options) {
        this.logs = logs;
        this.boundBytes = LOGS * Math.min(options.snapshotBytes(), Long.MAX_VALUE / LOGS);
    }

    /** Snapshots the logs with the most bytes to replay until the total is within the limit. */
    void enforce() {
        long excess = logs.stream().mapToLong(ReplayBound::bytes).sum() - boundBytes;
        if (excess <= 0) {
            return;
        }
        List<Backlog> largest =
                logs.stream()
                        .map(log -> new Backlog(log, bytes(log)))
                        .sorted(Comparator.comparingLong(Backlog::bytes).reversed())
                        .limit(MAX_FILES_AT_ONCE)
                        .toList();
        for (Backlog next : largest) {
            if (excess > 0 && next.bytes() > 0) {
                next.log().state().requestSnapshot();
                next.log().control().snapshots().writeIfDue();
                excess -= next.bytes();
            }
        }
    }

    private static long bytes(PartitionLog log) {
        return log.state().bytesToReplay();
    }
}
