// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Bounds what a start after a crash replays of all logs together. Each log writes its state file
 * after {@link PartitionOptions#snapshotBytes}, which alone would leave a thousand times as much to
 * be read for a thousand partitions. One thread at a time; may block.
 */
final class ReplayBound {
    /** All logs together may have as much to replay as so many single ones. */
    private static final int LOGS = 8;

    /** A state file costs two forces, which the writers of the same disk feel. */
    private static final int MOST_FILES_AT_ONCE = 1000;

    private record Backlog(PartitionLog log, long bytes) {}

    private final Collection<PartitionLog> logs;
    private final long boundBytes;

    /**
     * @param logs a view that follows the host
     */
    ReplayBound(Collection<PartitionLog> logs, PartitionOptions options) {
        this.logs = logs;
        this.boundBytes = LOGS * Math.min(options.snapshotBytes(), Long.MAX_VALUE / LOGS);
    }

    /** Has those with the most to replay write their state, until the rest is within the bound. */
    void keep() {
        long excess = logs.stream().mapToLong(ReplayBound::bytes).sum() - boundBytes;
        if (excess <= 0) {
            return;
        }
        List<Backlog> largest =
                logs.stream()
                        .map(log -> new Backlog(log, bytes(log)))
                        .sorted(Comparator.comparingLong(Backlog::bytes).reversed())
                        .limit(MOST_FILES_AT_ONCE)
                        .toList();
        for (Backlog next : largest) {
            if (excess > 0 && next.bytes() > 0) {
                next.log().status().wantPicture();
                next.log().control().snapshot();
                excess -= next.bytes();
            }
        }
    }

    private static long bytes(PartitionLog log) {
        return log.status().bytesToReplay();
    }
}
