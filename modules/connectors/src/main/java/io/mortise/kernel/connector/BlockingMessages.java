// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.message.BatchWalk.BatchAction;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.MessageBatches;
import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.kernel.delivery.read.CommitOrder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * A blocking reader of the batches of one partition that contain messages. It reads either in
 * offset order up to the first open transaction, or in {@link CommitOrder}. Not thread-safe, except
 * that any thread may read the end offset.
 */
final class BlockingMessages {
    /** Receives the batches that were read. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Visits one batch.
         *
         * @param bytes the borrowed buffer that contains the batch at {@code index}
         * @param from the first offset to process; earlier records have already been visited
         * @param marker the offset of the transaction's commit marker, or -1 if the batch is
         *     delivered at its own offset
         */
        void batch(ByteBuf bytes, int index, long from, long marker) throws IOException;
    }

    private static final int SCAN_BYTES = 1 << 20;

    private final Partition partition;
    private final boolean byOffset;
    private final int fetchBytes;
    private final BlockingCursor cursor;
    private final MessageBatches messages;

    /** In offset order, this object receives no batches and only tracks the position. */
    private final CommitOrder order;

    private int leaderEpoch = -1;

    /** The local start offset before the current read. */
    private long localStart;

    /**
     * Creates a reader that starts at {@code from}.
     *
     * @param fetchBytes the number of bytes to request in each read
     */
    BlockingMessages(
            Partition partition,
            boolean byOffset,
            Scheduler scheduler,
            LogPosition from,
            int fetchBytes,
            BlockingCursor.Lost lost) {
        this.partition = partition;
        this.byOffset = byOffset;
        this.fetchBytes = fetchBytes;
        this.messages = new MessageBatches(partition);
        this.order = new CommitOrder(byOffset ? LogPosition.at(from.recordOffset()) : from);
        this.cursor =
                new BlockingCursor(
                        partition,
                        byOffset ? Visibility.STABLE : Visibility.COMMITTED,
                        scheduler,
                        order.next(),
                        fetchBytes,
                        (first, to) -> {
                            order.lose(to);
                            lost.range(first, to);
                        });
    }

    /**
     * Converts a position in commit order to the offset at which a reader in offset order must
     * resume so that it misses no record. If transactions were skipped, this is the first record of
     * the earliest one. Reads the log from the position to its end.
     *
     * @throws RefusedException if the log cannot be read now
     */
    static long firstOffsetToCome(Partition partition, Scheduler scheduler, LogPosition position)
            throws IOException {
        return firstOffsetToCome(partition, scheduler, position, Long.MAX_VALUE);
    }

    /** Like the other overload, but may miss the transactions that end after {@code maxEnd}. */
    static long firstOffsetToCome(
            Partition partition, Scheduler scheduler, LogPosition position, long maxEnd)
            throws IOException {
        var log =
                new BlockingMessages(
                        partition, false, scheduler, position, SCAN_BYTES, (_, _) -> {});
        // Read before the end offset, so that a transaction that ends in between is scanned.
        long[] first = {Math.min(position.recordOffset(), partition.lastStableOffset())};
        for (long end = Math.min(maxEnd, log.end());
                log.position().offset() < Math.min(end, log.end()); ) {
            log.read(
                    (bytes, index, from, _) -> {
                        long base = Math.max(from, BatchFormat.baseOffset(bytes, index));
                        first[0] = Math.min(first[0], base);
                    });
        }
        return first[0];
    }

    /** Returns the position after all visited records. */
    LogPosition position() {
        return order.position();
    }

    /** Returns the end offset (exclusive). Records that become visible below it can be read. */
    long end() {
        return cursor.end();
    }

    /**
     * Returns the lowest offset of any transaction that this reader is known to rewind to later, or
     * {@link Long#MAX_VALUE} in offset order.
     */
    long neededFrom() {
        return byOffset
                ? Long.MAX_VALUE
                : Math.min(order.firstPassed(), partition.lastStableOffset());
    }

    /** Returns the highest leader epoch of the batches read so far, or -1 if none was read. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * Performs one read and passes its batches to the visitor.
     *
     * @throws RefusedException if the log cannot be read now
     */
    void read(Visitor visitor) throws IOException {
        read(visitor, () -> false);
    }

    /** Like the other overload, but ends the read after a batch that makes the visitor full. */
    void read(Visitor visitor, BooleanSupplier isFull) throws IOException {
        localStart = partition.localStartOffset();
        int bytes = byOffset ? fetchBytes : order.beginRead(fetchBytes);
        try (FetchedBatches batches = cursor.read(order.next(), bytes)) {
            messages.begin(batches);
            long end;
            do {
                end = walk(batches, order.next(), visitor, isFull);
            } while (order.walked(batches, end) && !isFull.getAsBoolean());
        }
    }

    /**
     * Visits the batches starting at {@code from}, and returns the offset at which the walk ended.
     */
    private long walk(FetchedBatches batches, long from, Visitor visitor, BooleanSupplier isFull)
            throws IOException {
        for (FetchedBatches.Part part : batches.parts()) {
            ByteBuf bytes = ((FetchedBatches.Memory) part).bytes();
            int index = bytes.readerIndex();
            for (; index < bytes.writerIndex(); index += BatchFormat.sizeBytes(bytes, index)) {
                BatchAction verdict = meets(bytes, index, from);
                if (verdict == BatchAction.STOP) {
                    return Math.max(from, BatchFormat.baseOffset(bytes, index));
                } else if (verdict == BatchAction.SHOW) {
                    visitor.batch(bytes, index, from, order.isRewound() ? order.offset() : -1);
                    if (isFull.getAsBoolean()) {
                        return BatchFormat.nextOffset(bytes, index);
                    }
                }
            }
        }
        return Math.max(from, batches.nextOffset());
    }

    private BatchAction meets(ByteBuf bytes, int index, long from) {
        if (BatchFormat.nextOffset(bytes, index) <= from) {
            return BatchAction.PASS;
        }
        leaderEpoch = Math.max(leaderEpoch, BatchFormat.leaderEpoch(bytes, index));
        if (byOffset) {
            boolean holds = messages.holds(bytes, index);
            long base = Math.max(from, BatchFormat.baseOffset(bytes, index));
            // A visitor may block until the partition has forgotten whether a local batch was
            // aborted.
            if (MessageBatches.isTransactionalOrControl(bytes, index)
                    && base >= localStart
                    && base < partition.localStartOffset()) {
                return BatchAction.STOP;
            }
            return holds ? BatchAction.SHOW : BatchAction.PASS;
        }
        return order.classify(bytes, index, Long.MAX_VALUE);
    }
}
