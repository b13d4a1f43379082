// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.ReadCallback;
import io.mortise.spi.broker.Partition.Visibility;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/**
 * Reads of a partition by queues, indexes, backups and the administration. Unlike the reads of
 * {@link Partition}, they do not count as a sign that a client needs the topic's retention (ADR
 * 65).
 */
public interface UnwatchedReads {
    /** See {@link Partition#readCached}. */
    @Nullable FetchedBatches peekCached(long offset, int maxBytes, Visibility visibility);

    /** See {@link Partition#read}. */
    void peek(long offset, int maxBytes, Visibility sees, Executor executor, ReadCallback callback);

    /** Like {@link #peek}, but leaves each {@link BatchStub} as it is, and so needs no pack. */
    default void peekStored(
            long offset, int maxBytes, Visibility sees, Executor executor, ReadCallback callback) {
        peek(offset, maxBytes, sees, executor, callback);
    }

    /** Reads a partition's memory without counting as a client. */
    static @Nullable FetchedBatches readCached(
            Partition partition, long offset, int maxBytes, Visibility visibility) {
        return partition instanceof UnwatchedReads reads
                ? reads.peekCached(offset, maxBytes, visibility)
                : partition.readCached(offset, maxBytes, visibility);
    }

    /** Reads a partition without counting as a client. */
    static void read(
            Partition partition,
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback) {
        if (partition instanceof UnwatchedReads reads) {
            reads.peek(offset, maxBytes, visibility, executor, callback);
        } else {
            partition.read(offset, maxBytes, visibility, executor, callback);
        }
    }
}
