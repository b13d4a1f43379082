// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog;

import java.util.concurrent.TimeUnit;

/**
 * The sizes and intervals of a {@link Replicator}.
 *
 * @param entryBytes the size at which an entry takes no more operations; a body of more than twice
 *     this size spans entries
 * @param entriesInFlight the maximum number of entries that are proposed and not yet applied
 * @param checkpointNanos the interval between checkpoints while entries are applied
 * @param checkpointBytes the size of the applied entries after which a checkpoint is due earlier
 * @param commitTimeoutNanos the time without a commit after which a leader gives up
 * @param applyTimeoutNanos the time for which an entry may wait for a log before the node leaves
 *     the group
 * @param copyBytesPerSecond the rate at which a node copies logs from another one
 * @param lastPassBytes the size of a copy after which the group's log is expected to have the
 *     entries that were committed meanwhile
 * @param sourceTimeoutNanos the time without progress after which a copy gives its source up
 */
public record ReplicationOptions(
        int entryBytes,
        int entriesInFlight,
        long checkpointNanos,
        long checkpointBytes,
        long commitTimeoutNanos,
        long applyTimeoutNanos,
        long copyBytesPerSecond,
        long lastPassBytes,
        long sourceTimeoutNanos) {
    public ReplicationOptions {
        if (EntryHeader.BYTES + 2L * entryBytes > GroupLog.MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException("entries of " + entryBytes + " bytes are too large");
        }
    }

    /** Returns the options of a real cluster. */
    public static ReplicationOptions of(
            int electionTimeoutMillis, long maxRaftLogBytes, long copyBytesPerSecond) {
        return new ReplicationOptions(
                1 << 20,
                4,
                TimeUnit.SECONDS.toNanos(10),
                64 << 20,
                TimeUnit.MILLISECONDS.toNanos(Math.max(10_000, 5L * electionTimeoutMillis)),
                TimeUnit.SECONDS.toNanos(30),
                copyBytesPerSecond,
                maxRaftLogBytes / 4,
                TimeUnit.SECONDS.toNanos(15));
    }
}
