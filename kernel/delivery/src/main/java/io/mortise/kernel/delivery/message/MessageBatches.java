// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import static java.util.Comparator.comparingLong;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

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

    /** The base offsets of the read's aborted batches, or null if the partition knows them. */
    private @Nullable Set<Long> abortedBatches;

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
        List<AbortedTransaction> listed = read.abortedTransactions();
        abortedBatches = listed == null ? null : abortedBatches(read, listed);
    }

    /** A transaction lasts from its first offset to the next marker of its producer. */
    private static Set<Long> abortedBatches(FetchedBatches read, List<AbortedTransaction> listed) {
        if (listed.isEmpty()) {
            return Set.of();
        }
        var later = new PriorityQueue<>(comparingLong(AbortedTransaction::firstOffset));
        later.addAll(listed);
        Set<Long> producers = new HashSet<>();
        Set<Long> batches = new HashSet<>();
        for (FetchedBatches.Part part : read.parts()) {
            ByteBuf bytes = ((FetchedBatches.Memory) part).bytes();
            int at = bytes.readerIndex();
            for (; at < bytes.writerIndex(); at += BatchFormat.sizeBytes(bytes, at)) {
                long next = BatchFormat.nextOffset(bytes, at);
                while (!later.isEmpty() && later.element().firstOffset() < next) {
                    producers.add(later.remove().producerId());
                }
                if (BatchFormat.control(bytes, at)) {
                    producers.remove(BatchFormat.producerId(bytes, at));
                } else if (producers.contains(BatchFormat.producerId(bytes, at))) {
                    batches.add(BatchFormat.baseOffset(bytes, at));
                }
            }
        }
        return batches;
    }

    /** Returns true if the batch at {@code index} contains messages. */
    public boolean holds(ByteBuf bytes, int index) {
        return !isTransactionalOrControl(bytes, index)
                || !BatchFormat.control(bytes, index) && committed(bytes, index);
    }

    private boolean committed(ByteBuf bytes, int index) {
        long base = BatchFormat.baseOffset(bytes, index);
        if (abortedBatches != null) {
            return !abortedBatches.contains(base);
        }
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
