// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the batches that a reader has loaded from a disk but could not use yet. A reader that
 * merges partitions would otherwise read the disk again at each change of partition. All readers
 * share one bound. A full cache takes nothing new: evicting entries before their use would help
 * nobody. Thread-safe.
 */
public final class ReadAheadCache {
    private static final long MAX_BYTES = Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final int MAX_BATCH_BYTES = 320 * 1024;
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /** Limits how long a record can still be read after compaction has removed it. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Clock clock;

    // Guarded by this.
    private final SequencedSet<Entry> entries = new LinkedHashSet<>();
    private long bytes;

    ReadAheadCache(Clock clock) {
        this.clock = clock;
    }

    /** Copies a fair share of the batches from {@code offset} on. Returns null if none fits. */
    @Nullable Entry put(Partition partition, FetchedBatches batches, long offset) {
        for (FetchedBatches.Part part : batches.parts()) {
            ByteBuf source = ((FetchedBatches.Memory) part).bytes();
            int start = find(source, source.readerIndex(), offset);
            if (start < source.writerIndex()) {
                return BatchFormat.sizeBytes(source, start) > Math.min(MAX_BATCH_BYTES, freeBytes())
                        ? null
                        : copy(partition, source, start, offset);
            }
        }
        return null;
    }

    private Entry copy(Partition partition, ByteBuf source, int start, long offset) {
        long limit = Math.min(source.writerIndex(), start + shareBytes());
        int last = start;
        int end = start + BatchFormat.sizeBytes(source, start);
        while (end < limit && end + BatchFormat.sizeBytes(source, end) <= limit) {
            last = end;
            end += BatchFormat.sizeBytes(source, end);
        }
        var entry =
                new Entry(
                        ByteBufUtil.getBytes(source, start, end - start),
                        offset,
                        BatchFormat.nextOffset(source, last),
                        partition.leaderEpoch());
        add(entry);
        return entry;
    }

    /** Returns the index of the first batch that ends after {@code offset}, or the writer index. */
    private static int find(ByteBuf batches, int from, long offset) {
        int index = from;
        while (index < batches.writerIndex() && BatchFormat.nextOffset(batches, index) <= offset) {
            index += BatchFormat.sizeBytes(batches, index);
        }
        return index;
    }

    private synchronized long shareBytes() {
        return Math.min(LogReader.STEP_BYTES, MAX_BYTES / (2L * entries.size() + 1));
    }

    private synchronized void add(Entry entry) {
        entries.add(entry);
        bytes += entry.size;
    }

    private synchronized long freeBytes() {
        while (!entries.isEmpty() && entries.getFirst().isExpired()) {
            remove(entries.getFirst());
        }
        return MAX_BYTES - bytes;
    }

    private synchronized void remove(Entry entry) {
        if (entries.remove(entry)) {
            bytes -= entry.size;
            entry.batches = null;
        }
    }

    /** The batches of one reader, which reads them in ascending order. */
    final class Entry {
        private final long createdNanos = clock.nanoTime();
        private final int size;
        private final long endOffset;
        private final int leaderEpoch;
        private volatile @Nullable ByteBuf batches;
        private long position;
        private int index;

        private Entry(byte[] copy, long position, long endOffset, int leaderEpoch) {
            this.batches = Unpooled.wrappedBuffer(copy);
            this.size = copy.length + ENTRY_OVERHEAD_BYTES;
            this.position = position;
            this.endOffset = endOffset;
            this.leaderEpoch = leaderEpoch;
        }

        /** Returns the batches from {@code offset} on, or null if the entry does not have them. */
        @Nullable FetchedBatches read(Partition partition, long offset) {
            ByteBuf held = batches;
            if (held == null
                    || offset < position
                    || offset >= endOffset
                    || partition.leaderEpoch() != leaderEpoch
                    || isExpired()) {
                return null;
            }
            position = offset;
            index = find(held, index, offset);
            return new LogReader.LoadedBatches(
                    BatchFormat.baseOffset(held, index),
                    endOffset,
                    held.retainedSlice(index, held.writerIndex() - index));
        }

        void discard() {
            remove(this);
        }

        private boolean isExpired() {
            return clock.nanoTime() - createdNanos > MAX_AGE_NANOS;
        }
    }
}
