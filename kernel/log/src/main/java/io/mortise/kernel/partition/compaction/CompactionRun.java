// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.compaction;

import io.mortise.kernel.compaction.BatchFilter;
import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.compaction.KeyOffsets;
import io.mortise.kernel.compaction.KeyScan;
import io.mortise.kernel.compaction.TransactionTracker;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.partition.retention.LogTrimming;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One compaction of one log, which runs concurrently with its writer and readers. It collects the
 * keys of the dirty range, then filters all batches up to the end of that range and replaces groups
 * of extents with the remaining batches, oldest first.
 *
 * <p>An interrupted compaction loses no data: each replacement is atomic, and a record is removed
 * only in favor of a later one.
 */
final class CompactionRun {
    private static final int READ_BYTES = 1 << 20;

    /** Extents are replaced together until their remaining batches reach this size. */
    private static final int RUN_BYTES = 4 << 20;

    /** An extent whose remaining batches exceed this size is replaced in parts. */
    private static final int MAX_BYTES = 32 << 20;

    /** The size of the buffers in which small remaining batches are collected. */
    private static final int BUFFER_BYTES = 256 << 10;

    private final LogStateMachine log;
    private final LogControl control;
    private final LogTrimming trimming;
    private final LogStorage storage;
    private final PartitionContext context;
    private final KeyOffsets keys;
    private final long nowMillis;
    private final List<LogExtent> extents;

    // The state of the replacement that is being collected.
    private final List<ByteBuffer> kept = new ArrayList<>();
    private final Set<Long> emptied = new HashSet<>();
    private long from;
    private long to;
    private int keptBytes;
    private long readBytes;
    private boolean changed;
    private int extent;
    private long leftBytes;

    CompactionRun(
            LogStateMachine log,
            LogControl control,
            LogTrimming trimming,
            LogStorage storage,
            PartitionContext context,
            KeyOffsets keys,
            long nowMillis) {
        this.log = log;
        this.control = control;
        this.trimming = trimming;
        this.storage = storage;
        this.context = context;
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.extents = storage.extents();
    }

    /**
     * Runs the compaction.
     *
     * @return the new compaction point, which is below the planned end if the keys did not all fit
     *     in memory
     */
    CompactionPoint compact(CompactionPlan plan, long deleteRetentionMillis) throws IOException {
        long start = log.localStartOffset();
        collectKeys(plan);
        long end = Math.max(plan.dirtyFrom(), keys.latestOffset() + 1);
        keys.markScanned(end - 1);
        var terms =
                new BatchFilter.Parameters(
                        keys,
                        log.lastBatches(),
                        end,
                        log.cachedFrom(),
                        nowMillis,
                        deleteRetentionMillis);
        var filter = new BatchFilter(terms, trail(start, end), allocator(), maxDecompressedBytes());
        walk(start, end, (batches, at) -> judge(filter, batches, at, start));
        replace();
        return new CompactionPoint(start, end, leftBytes, filter.lastHorizonMillis());
    }

    private void collectKeys(CompactionPlan plan) throws IOException {
        long begin = plan.dirtyFrom();
        var scan =
                new KeyScan(
                        keys, trail(begin, plan.end()), begin, allocator(), maxDecompressedBytes());
        boolean all = walk(begin, plan.end(), (batches, at) -> scan.add(batch(batches, at), 0));
        if (all) {
            keys.markScanned(plan.end() - 1);
        }
    }

    private TransactionTracker trail(long begin, long end) {
        return new TransactionTracker(log.abortedTransactions(begin, end));
    }

    private ByteBufAllocator allocator() {
        return context.memory().allocator();
    }

    private int maxDecompressedBytes() {
        return context.options().maxDecompressedBytes();
    }

    private static ByteBuf batch(ByteBuffer batches, int at) {
        return Unpooled.wrappedBuffer(batches.slice(at, BatchHeader.sizeInBytes(batches, at)));
    }

    private boolean judge(BatchFilter filter, ByteBuffer batches, int at, long start)
            throws IOException {
        long base = BatchHeader.baseOffset(batches, at);
        int size = BatchHeader.sizeInBytes(batches, at);
        long next = BatchHeader.lastOffset(batches, at) + 1;
        if (base < start) {
            leftBytes += size;
            // The log starts inside this batch, so it is kept unchanged.
            return true;
        }
        if (full(base)) {
            replace();
        }
        if (readBytes == 0) {
            from = base;
        }
        readBytes += size;
        BatchFilter.Outcome outcome = filter.filter(batch(batches, at), 0);
        if (filter.emptyTransaction()) {
            emptied.add(base);
        }
        switch (outcome) {
            case SAME -> keep(batches, at, size);
            case CHANGED -> keep(filter.rewritten());
            case GONE -> {}
        }
        changed |= outcome != BatchFilter.Outcome.SAME;
        to = next;
        return true;
    }

    /** Returns true if the collected range must be replaced before the batch at {@code base}. */
    private boolean full(long base) {
        boolean crossed = false;
        while (extent < extents.size() && extents.get(extent).endOffset() <= base) {
            extent++;
            crossed = true;
        }
        return crossed ? keptBytes >= RUN_BYTES : keptBytes >= MAX_BYTES;
    }

    private void keep(ByteBuffer batch) {
        keep(batch, batch.position(), batch.remaining());
    }

    private void keep(ByteBuffer batches, int at, int size) {
        if (kept.isEmpty() || kept.getLast().remaining() < size) {
            kept.add(ByteBuffer.allocate(Math.max(BUFFER_BYTES, size)));
        }
        ByteBuffer target = kept.getLast();
        target.put(target.position(), batches, at, size);
        target.position(target.position() + size);
        keptBytes += size;
        leftBytes += size;
    }

    private void replace() throws IOException {
        control.snapshots().forget(emptied);
        if (changed) {
            kept.forEach(ByteBuffer::flip);
            trimming.replace(storage, from, to, kept);
            // A batch grows when it gets its delete horizon.
            context.metrics().compactedBytes.add(Math.max(0, readBytes - keptBytes));
        }
        kept.clear();
        emptied.clear();
        keptBytes = 0;
        readBytes = 0;
        changed = false;
    }

    /** Visits the batches of an offset range. Returns false if {@code look} stopped early. */
    private boolean walk(long begin, long end, BatchVisitor look) throws IOException {
        long next = begin;
        while (next < end) {
            try (LogSlice slice = storage.read(next, end, READ_BYTES)) {
                for (LogSlice.Part part : slice.parts()) {
                    if (!walk(SliceBytes.of(part), look)) {
                        return false;
                    }
                }
                if (slice.sizeInBytes() == 0) {
                    return true;
                }
                next = slice.nextOffset();
            }
        }
        return true;
    }

    private static boolean walk(ByteBuffer batches, BatchVisitor look) throws IOException {
        int at = batches.position();
        while (at < batches.limit()) {
            int size = BatchHeader.sizeInBytes(batches, at);
            if (!look.visit(batches, at)) {
                return false;
            }
            at += size;
        }
        return true;
    }

    private interface BatchVisitor {
        boolean visit(ByteBuffer batches, int at) throws IOException;
    }
}
