// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.read;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Caches committed batches that a reader has loaded from disk but could not use yet. A reader that
 * merges partitions would otherwise read the disk again at each partition switch. Readers of the
 * same range share an entry, which is kept until they release it or it expires. A full cache
 * accepts no new entries, because evicting entries before their use would gain nothing.
 * Thread-safe.
 */
public final class ReadAheadCache {
    private static final long MAX_BYTES = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** A larger batch may take half of the free room, so that small ones still find some. */
    private static final int SMALL_BATCH_BYTES = 320 * 1024;

    private static final int MAX_SHARE_BYTES = 32 * 1024;
    private static final int ENTRY_OVERHEAD_BYTES = 300;

    /** Limits how long a record can still be read after compaction has removed it. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Clock clock;

    // Guarded by this.
    private final SequencedSet<Entry> entries = new LinkedHashSet<>();
    private final Map<PartitionKey, TreeMap<Long, Entry>> byStart = new HashMap<>();
    private long bytes;

    public ReadAheadCache(Clock clock) {
        this.clock = clock;
    }

    /** Returns a lease on cached batches that include {@code offset}, or null. */
    synchronized @Nullable Lease find(Partition partition, long offset) {
        TreeMap<Long, Entry> ofPartition = byStart.get(PartitionKey.of(partition));
        var floor = ofPartition == null ? null : ofPartition.floorEntry(offset);
        return floor != null && floor.getValue().covers(partition, offset)
                ? new Lease(floor.getValue())
                : null;
    }

    /** Copies a fair share of the batches from {@code offset} on. Returns null if none fits. */
    synchronized @Nullable Lease put(Partition partition, FetchedBatches batches, long offset) {
        while (!entries.isEmpty() && entries.getFirst().isExpired()) {
            remove(entries.getFirst());
        }
        Lease existing = find(partition, offset);
        if (existing != null) {
            return existing;
        }
        for (FetchedBatches.Part part : batches.parts()) {
            ByteBuf source = ((FetchedBatches.Memory) part).bytes();
            int start = indexOf(source, source.readerIndex(), offset);
            if (start < source.writerIndex()) {
                int size = BatchFormat.sizeBytes(source, start);
                boolean fits = size <= (MAX_BYTES - bytes) / (size <= SMALL_BATCH_BYTES ? 1 : 2);
                return fits ? new Lease(add(partition, source, start, offset)) : null;
            }
        }
        return null;
    }

    private Entry add(Partition partition, ByteBuf source, int start, long offset) {
        long share = Math.min(MAX_SHARE_BYTES, (MAX_BYTES - bytes) / (2L * entries.size() + 1));
        long limit = Math.min(source.writerIndex(), start + share);
        int last = start;
        int end = start + BatchFormat.sizeBytes(source, start);
        while (end < limit && end + BatchFormat.sizeBytes(source, end) <= limit) {
            last = end;
            end += BatchFormat.sizeBytes(source, end);
        }
        var entry =
                new Entry(
                        partition,
                        ByteBufUtil.getBytes(source, start, end - start),
                        Math.min(offset, BatchFormat.baseOffset(source, start)),
                        BatchFormat.nextOffset(source, last));
        entries.add(entry);
        byStart.computeIfAbsent(entry.key, _ -> new TreeMap<>()).put(entry.startOffset, entry);
        bytes += entry.size;
        return entry;
    }

    private void remove(Entry entry) {
        if (entries.remove(entry)) {
            bytes -= entry.size;
            entry.batches = null;
            byStart.computeIfPresent(
                    entry.key,
                    (_, all) -> all.remove(entry.startOffset, entry) && all.isEmpty() ? null : all);
        }
    }

    /** Returns the index of the first batch that ends after {@code offset}, or the writer index. */
    private static int indexOf(ByteBuf batches, int from, long offset) {
        int index = from;
        while (index < batches.writerIndex() && BatchFormat.nextOffset(batches, index) <= offset) {
            index += BatchFormat.sizeBytes(batches, index);
        }
        return index;
    }

    private final class Entry {
        final long createdNanos = clock.nanoTime();
        final PartitionKey key;
        final int leaderEpoch;
        final int size;
        final long startOffset;
        final long endOffset;
        volatile byte @Nullable [] batches;
        int leases;

        Entry(Partition partition, byte[] batches, long startOffset, long endOffset) {
            this.key = PartitionKey.of(partition);
            this.leaderEpoch = partition.leaderEpoch();
            this.batches = batches;
            this.size = batches.length + ENTRY_OVERHEAD_BYTES;
            this.startOffset = startOffset;
            this.endOffset = endOffset;
        }

        boolean covers(Partition partition, long offset) {
            return offset >= startOffset
                    && offset < endOffset
                    && partition.leaderEpoch() == leaderEpoch
                    && !isExpired();
        }

        boolean isExpired() {
            return clock.nanoTime() - createdNanos > MAX_AGE_NANOS;
        }
    }

    /** One reader's use of an entry. Not thread-safe. */
    final class Lease {
        private final Entry entry;
        private long position;
        private int index;

        private Lease(Entry entry) {
            this.entry = entry;
            entry.leases++;
        }

        /** Returns the batches from {@code offset} on, or null if the entry does not have them. */
        @Nullable FetchedBatches read(Partition partition, long offset) {
            byte[] held = entry.batches;
            if (held == null || !entry.covers(partition, offset)) {
                return null;
            }
            ByteBuf batches = Unpooled.wrappedBuffer(held);
            index = indexOf(batches, offset < position ? 0 : index, offset);
            position = offset;
            return new LogReader.LoadedBatches(
                    BatchFormat.baseOffset(batches, index),
                    entry.endOffset,
                    batches.readerIndex(index));
        }

        void release() {
            synchronized (ReadAheadCache.this) {
                if (--entry.leases == 0) {
                    remove(entry);
                }
            }
        }
    }
}
