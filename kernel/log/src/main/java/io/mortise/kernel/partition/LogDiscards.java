// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Seals the partitions of a {@link LogHost} and estimates losses before a discard. */
public final class LogDiscards {
    private LogDiscards() {}

    /**
     * Makes partitions refuse appends until the result is closed, so that no record arrives between
     * the check of a deletion and the deletion. Close the result once.
     */
    public static Registration seal(List<Partition> partitions) {
        partitions.forEach(it -> ((PartitionLog) it).state().setSealed(true));
        return () -> partitions.forEach(it -> ((PartitionLog) it).state().setSealed(false));
    }

    /**
     * Throws a {@link RefusedException} if a partition is sealed. For messages that are stored
     * outside it until they are due.
     */
    public static void requireUnsealed(@Nullable Partition partition) {
        if (partition instanceof PartitionLog log) {
            log.state().requireUnsealed();
        }
    }

    /**
     * Returns the offset below which records exceed one of the limits now. A limit is {@link
     * Long#MAX_VALUE} if it is not set. The size of each record is taken to be the mean. Blocks.
     */
    public static long firstWithin(
            Partition partition, long maxAgeMillis, long maxBytes, long maxRecords) {
        long start = partition.logStartOffset();
        long end = partition.highWatermark();
        TieredLog tier = TieredLog.of(partition);
        long tiered = tier.info().remoteRoot().manifest().bytes() + tier.uploadLagBytes();
        long bytes = Math.max(partition.sizeInBytes(), tiered);
        long fitting = bytes <= maxBytes ? end : (long) ((double) maxBytes / bytes * (end - start));
        long first = Math.max(start, end - Math.min(maxRecords, fitting));
        return maxAgeMillis == Long.MAX_VALUE || first >= end
                ? first
                : Math.max(first, firstYoungerThan(partition, maxAgeMillis, end));
    }

    private static long firstYoungerThan(Partition partition, long ageMillis, long end) {
        var found = new CompletableFuture<Long>();
        partition.offsetForTimestamp(
                Math.max(0, TieredLog.of(partition).wallMillis() - ageMillis),
                Runnable::run,
                (offset, _, _, refusal) -> {
                    if (refusal == null) {
                        found.complete(offset < 0 ? end : offset);
                    } else {
                        found.completeExceptionally(new RefusedException(refusal));
                    }
                });
        return found.join();
    }
}
