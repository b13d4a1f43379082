// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

/**
 * The limits and intervals for all partitions of a {@code LogHost}.
 *
 * @param ringBytes the total memory of all rings
 * @param unwrittenBytes the maximum of sequenced but unwritten bytes per engine and directory;
 *     further appends are refused with {@code BUSY}
 * @param smallestChunkBytes the size of the first chunk of a ring
 * @param largestChunkBytes the size to which the chunks of a busy ring grow
 * @param idleNanos the time without appends after which a chunk is evicted
 * @param snapshotBytes the number of appended bytes after which a partition writes its state file
 * @param producerExpiryMillis the time of inactivity after which a producer's state expires
 * @param retentionNanos the interval between retention checks
 * @param compactionNanos the interval between compaction checks
 * @param compactionMapBytes the memory limit for the key map of one compaction
 * @param reopenTries the number of failed attempts to open a log after which the failure is
 *     reported as needing an operator; the attempts continue
 * @param reopenDelayNanos the delay before the second attempt; it doubles with each failure, up to
 *     100 times this value
 * @param maxDecompressedBytes the maximum decompressed size of a batch in a search by timestamp or
 *     a compaction
 */
public record PartitionOptions(
        long ringBytes,
        long unwrittenBytes,
        int smallestChunkBytes,
        int largestChunkBytes,
        long idleNanos,
        long snapshotBytes,
        long producerExpiryMillis,
        long retentionNanos,
        long compactionNanos,
        long compactionMapBytes,
        int reopenTries,
        long reopenDelayNanos,
        int maxDecompressedBytes) {
    private static final long SECOND = 1_000_000_000L;

    public PartitionOptions {
        if (unwrittenBytes > ringBytes) {
            throw new IllegalArgumentException(
                    "the limit on unwritten bytes ("
                            + unwrittenBytes
                            + ") must not exceed the ring size of "
                            + ringBytes);
        }
        if (smallestChunkBytes < 1 || smallestChunkBytes > largestChunkBytes) {
            throw new IllegalArgumentException(
                    "the smallest chunk size ("
                            + smallestChunkBytes
                            + ") must be between 1 and the largest chunk size of "
                            + largestChunkBytes);
        }
    }

    /** Returns the defaults for settings that mortise.yaml does not specify. */
    public static PartitionOptions defaults() {
        return new PartitionOptions(
                64L << 20,
                32L << 20,
                4 << 10,
                256 << 10,
                30 * SECOND,
                16L << 20,
                86_400_000L,
                30 * SECOND,
                15 * SECOND,
                24L << 20,
                10,
                SECOND / 10,
                64 << 20);
    }

    /** Returns a copy with different limits on ring memory and unwritten bytes. */
    public PartitionOptions withRing(long ring, long unwritten) {
        return new PartitionOptions(
                ring,
                unwritten,
                smallestChunkBytes,
                largestChunkBytes,
                idleNanos,
                snapshotBytes,
                producerExpiryMillis,
                retentionNanos,
                compactionNanos,
                compactionMapBytes,
                reopenTries,
                reopenDelayNanos,
                maxDecompressedBytes);
    }

    /** Returns a copy with a different number of bytes between state snapshots. */
    public PartitionOptions withSnapshotBytes(long bytes) {
        return new PartitionOptions(
                ringBytes,
                unwrittenBytes,
                smallestChunkBytes,
                largestChunkBytes,
                idleNanos,
                bytes,
                producerExpiryMillis,
                retentionNanos,
                compactionNanos,
                compactionMapBytes,
                reopenTries,
                reopenDelayNanos,
                maxDecompressedBytes);
    }

    /** Returns a copy with a different producer expiry and retention and compaction intervals. */
    public PartitionOptions withIntervals(
            long expiryMillis, long betweenRetentionsNanos, long betweenCompactionsNanos) {
        return new PartitionOptions(
                ringBytes,
                unwrittenBytes,
                smallestChunkBytes,
                largestChunkBytes,
                idleNanos,
                snapshotBytes,
                expiryMillis,
                betweenRetentionsNanos,
                betweenCompactionsNanos,
                compactionMapBytes,
                reopenTries,
                reopenDelayNanos,
                maxDecompressedBytes);
    }

    /** Returns a copy with a different memory limit for the key map of a compaction. */
    public PartitionOptions withCompactionMapBytes(long bytes) {
        return new PartitionOptions(
                ringBytes,
                unwrittenBytes,
                smallestChunkBytes,
                largestChunkBytes,
                idleNanos,
                snapshotBytes,
                producerExpiryMillis,
                retentionNanos,
                compactionNanos,
                bytes,
                reopenTries,
                reopenDelayNanos,
                maxDecompressedBytes);
    }
}
