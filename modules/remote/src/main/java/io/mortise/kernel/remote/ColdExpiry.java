// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.tiered.RemoteLog;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Computes the start offset that retention allows for the objects of one partition. Not
 * thread-safe.
 */
final class ColdExpiry {
    private static final int READ_BYTES = 1 << 20;

    /** The timestamp of the first batch that the last scan kept, and the end of those before it. */
    private long oldestMillis = Long.MIN_VALUE;

    private long expiredEnd = -1;

    /**
     * Returns the new start offset; a value at or below the current one means no change. May block.
     *
     * @param bytes the size of the whole log
     */
    long newStart(
            RemoteLog remote,
            RemoteRoot root,
            PartitionSettings settings,
            long bytes,
            long nowMillis)
            throws IOException {
        var manifest = root.manifest();
        if (!settings.delete() || !manifest.hasObjects()) {
            return -1;
        }
        long beforeMillis =
                settings.retentionMillis() < 0 ? -1 : nowMillis - settings.retentionMillis();
        long excessBytes =
                settings.retentionBytes() < 0 ? 0 : Math.max(0, bytes - settings.retentionBytes());
        long start =
                manifest.oldestMillis() < beforeMillis || manifest.oldestBytes() <= excessBytes
                        ? remote.endOfExpired(beforeMillis, excessBytes)
                        : -1;
        // Compaction keeps merging old records with new ones, so their object may never expire.
        if (settings.compact() == null
                || beforeMillis < 0
                || (oldestMillis >= beforeMillis - settings.segmentMillis()
                        && expiredEnd <= root.start())) {
            return start;
        }
        expiredEnd = Math.max(start, root.start());
        scan(
                remote,
                Math.min(root.localStart(), remote.objectEnd(expiredEnd)),
                settings,
                nowMillis);
        return expiredEnd;
    }

    private void scan(RemoteLog remote, long end, PartitionSettings settings, long nowMillis)
            throws IOException {
        for (long next = expiredEnd; next < end; ) {
            ByteBuffer batches = remote.read(next, end, READ_BYTES);
            next = end;
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                long timestamp = BatchHeader.maxTimestamp(batches, at);
                next = BatchHeader.lastOffset(batches, at) + 1;
                if (!settings.isValidTimestamp(timestamp, nowMillis)) {
                    continue;
                }
                if (nowMillis - timestamp <= settings.retentionMillis()) {
                    oldestMillis = timestamp;
                    return;
                }
                expiredEnd = next;
            }
        }
    }
}
