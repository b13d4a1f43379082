// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.netty.buffer.ByteBuf;

/**
 * Tells which batches hold messages: no markers, and no records of transactions that were aborted.
 * The partition is asked only where there are transactions. Used by one thread at a time.
 */
public final class MessageBatches {
    private static final int SPECIAL = BatchFormat.CONTROL | BatchFormat.TRANSACTIONAL;

    private final Partition partition;

    /** One past the last offset of what was read. */
    private long end;

    /** From here to the end nothing was aborted. */
    private long cleanFrom;

    /** Judges batches of {@code partition}. */
    public MessageBatches(Partition partition) {
        this.partition = partition;
    }

    /** Whether the batch at {@code index} is a marker or part of a transaction. */
    static boolean special(ByteBuf bytes, int index) {
        return (BatchFormat.attributes(bytes, index) & SPECIAL) != 0;
    }

    /** Begins with what was read. A transaction that is open counts as committed. */
    public void begin(FetchedBatches read) {
        end = read.nextOffset();
        cleanFrom = Long.MAX_VALUE;
    }

    /** Whether the batch at {@code index} holds messages. */
    public boolean holds(ByteBuf bytes, int index) {
        return !special(bytes, index)
                || !BatchFormat.control(bytes, index) && committed(bytes, index);
    }

    private boolean committed(ByteBuf bytes, int index) {
        long base = BatchFormat.baseOffset(bytes, index);
        if (base < cleanFrom && partition.abortedTransactions(base, end).isEmpty()) {
            cleanFrom = base;
        }
        boolean aborted = base < cleanFrom && aborted(base, BatchFormat.producerId(bytes, index));
        // What retention has taken since may have been aborted, too: nobody knows that any more.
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
