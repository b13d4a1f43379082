// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import io.mortise.kernel.delivery.BatchWalk.Verdict;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import java.io.IOException;

/**
 * The batches of one partition that hold messages, for a thread that may block: in the order of
 * their offsets up to the first open transaction, or in {@link CommitOrder}. Used by one thread at
 * a time; any may ask for the end.
 */
public final class BlockingMessages {
    /** Sees batches. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * @param bytes borrowed; the batch lies at {@code index}
         * @param from its records below this offset were seen before
         * @param marker where its transaction was committed; -1 if it is read at its own place
         */
        void batch(ByteBuf bytes, int index, long from, long marker) throws IOException;
    }

    private static final int SCAN_BYTES = 1 << 20;

    private final Partition partition;
    private final boolean byOffset;
    private final int fetchBytes;
    private final BlockingCursor cursor;
    private final MessageBatches messages;

    /** By offset, it is shown no batch and keeps the position only. */
    private final CommitOrder order;

    private int leaderEpoch = -1;

    /**
     * @param fetchBytes what it reads at once
     */
    public BlockingMessages(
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
     * Where to go on in the order of offsets, and miss nothing that comes behind a position in
     * commit order: at the first record of a transaction that was passed over, if there is one.
     * Reads the log from the position to its end.
     *
     * @throws RefusedException nothing can be read now
     */
    public static long firstOffsetToCome(
            Partition partition, Scheduler scheduler, LogPosition position) throws IOException {
        var log =
                new BlockingMessages(
                        partition, false, scheduler, position, SCAN_BYTES, (_, _) -> {});
        // Before the end is taken: what ends meanwhile lies below that.
        long[] first = {Math.min(position.recordOffset(), partition.lastStableOffset())};
        for (long end = log.end(); log.position().offset() < Math.min(end, log.end()); ) {
            log.read(
                    (bytes, index, from, _) -> {
                        long base = Math.max(from, BatchFormat.baseOffset(bytes, index));
                        first[0] = Math.min(first[0], base);
                    });
        }
        return first[0];
    }

    /** Behind all that was shown. */
    public LogPosition position() {
        return order.position();
    }

    /** What becomes visible below can be read. */
    public long end() {
        return cursor.end();
    }

    /** No transaction that it is known to come back to has records below. */
    public long neededFrom() {
        return byOffset
                ? Long.MAX_VALUE
                : Math.min(order.firstPassed(), partition.lastStableOffset());
    }

    /** The highest of the batches that were read; -1 if none was. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * Reads once, and shows what that brings.
     *
     * @throws RefusedException nothing can be read now
     */
    public void read(Visitor visitor) throws IOException {
        int bytes = byOffset ? fetchBytes : order.beginRead(fetchBytes);
        try (FetchedBatches batches = cursor.read(order.next(), bytes)) {
            messages.begin(batches);
            long end;
            do {
                end = walk(batches, order.next(), visitor);
            } while (order.walked(batches, end));
        }
    }

    /**
     * @return where it ended
     */
    private long walk(FetchedBatches batches, long from, Visitor visitor) throws IOException {
        for (FetchedBatches.Part part : batches.parts()) {
            ByteBuf bytes = ((FetchedBatches.Memory) part).bytes();
            int index = bytes.readerIndex();
            for (; index < bytes.writerIndex(); index += BatchFormat.sizeBytes(bytes, index)) {
                Verdict verdict = meets(bytes, index, from);
                if (verdict == Verdict.STOP) {
                    return Math.max(from, BatchFormat.baseOffset(bytes, index));
                } else if (verdict == Verdict.SHOW) {
                    visitor.batch(bytes, index, from, order.back() ? order.offset() : -1);
                }
            }
        }
        return Math.max(from, batches.nextOffset());
    }

    private Verdict meets(ByteBuf bytes, int index, long from) {
        if (BatchFormat.nextOffset(bytes, index) <= from) {
            return Verdict.PASS;
        }
        leaderEpoch = Math.max(leaderEpoch, BatchFormat.leaderEpoch(bytes, index));
        if (byOffset) {
            return messages.holds(bytes, index) ? Verdict.SHOW : Verdict.PASS;
        }
        return order.meets(bytes, index, Long.MAX_VALUE);
    }
}
