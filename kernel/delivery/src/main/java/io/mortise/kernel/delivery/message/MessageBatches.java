// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.netty.buffer.ByteBuf;

/**
 * Determines which batches contain messages, as opposed to transaction markers or aborted records.
 * The partition is queried only for transactional batches. Not thread-safe.
 */
public final class MessageBatches {
    private static final int SPECIAL = BatchFormat.CONTROL | BatchFormat.TRANSACTIONAL;

    private final Partition partition;

    /** The end offset (exclusive) of the current read. */
    private long end;

    /** The offset from which the current read contains no aborted transaction. */
    private long cleanFrom;

    /** Creates a classifier for the batches of {@code partition}. */
    public MessageBatches(Partition partition) {
        this.partition = partition;
    }

    /** Returns true if the batch at {@code index} is a marker or part of a transaction. */
    public static boolean isTransactionalOrControl(ByteBuf bytes, int index) {
        return (BatchFormat.attributes(bytes, index) & SPECIAL) != 0;
    }

    /** Prepares to classify the batches of one read. An open transaction counts as committed. */
    public void begin(FetchedBatches read) {
        end = read.nextOffset();
        cleanFrom = Long.MAX_VALUE;
    }

    /** Returns true if the batch at {@code index} contains messages. */
    public boolean holds(ByteBuf bytes, int index) {
        return !isTransactionalOrControl(bytes, index)
                || !BatchFormat.control(bytes, index) && committed(bytes, index);
    }

    private boolean committed(ByteBuf bytes, int index) {
        long base = BatchFormat.baseOffset(bytes, index);
        if (base < cleanFrom && partition.abortedTransactions(base, end).isEmpty()) {
            cleanFrom = base;
        }
        boolean aborted = base < cleanFrom && aborted(base, BatchFormat.producerId(bytes, index));
        // If retention has deleted the batch since the read, it may have been aborted: that
        // information is gone.
        return !aborted && BatchFormat.nextOffset(bytes, index) > partition.logStartOffset();
    }

    private boolean aborted(long offset, long producerId) {
        for (AbortedTransaction each : partition.abortedTransactions(offset, offset + 1)) {
            if (each.producerId() == producerId) {
                return true;
            }
        }
        return false;
    }
}
