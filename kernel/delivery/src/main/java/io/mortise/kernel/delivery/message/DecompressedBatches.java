// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.message;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the records of compressed batches in which a reader has stopped. A consumer that takes one
 * message at a time would otherwise decompress the whole batch for each. A full cache replaces only
 * entries that are no longer read, because readers that take turns would evict each other's before
 * their use. Thread-safe.
 */
public final class DecompressedBatches {
    private static final int ENTRY_OVERHEAD_BYTES = 200;
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Identifies a batch. Its checksum changes if compaction or a truncation replaces it. */
    record Key(PartitionKey partition, long baseOffset, int crc) {
        static Key of(PartitionKey partition, ByteBuf batches, int index) {
            return new Key(
                    partition,
                    BatchFormat.baseOffset(batches, index),
                    BatchFormat.storedCrc(batches, index));
        }
    }

    private static final class Entry {
        final byte[] records;
        long readNanos;

        Entry(byte[] records, long readNanos) {
            this.records = records;
            this.readNanos = readNanos;
        }
    }

    private final Clock clock;
    private final long maxBytes;

    // Guarded by this. The entry that was read longest ago is the first.
    private final SequencedMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** Creates a cache of a 32nd of the heap, and at most 64 MB. */
    public DecompressedBatches(Clock clock) {
        this(clock, Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32));
    }

    DecompressedBatches(Clock clock, long maxBytes) {
        this.clock = clock;
        this.maxBytes = maxBytes;
    }

    /** Returns the records of a batch, which the caller must not modify, or null. */
    synchronized @Nullable ByteBuf find(Key key) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return null;
        }
        entry.readNanos = clock.nanoTime();
        return Unpooled.wrappedBuffer(entry.records);
    }

    /** Copies the records of a batch, if there is room. */
    synchronized void put(Key key, ByteBuf records) {
        long now = clock.nanoTime();
        while (!entries.isEmpty()
                && now - entries.firstEntry().getValue().readNanos > MAX_IDLE_NANOS) {
            remove(entries.firstEntry().getKey());
        }
        long size = (long) records.readableBytes() + ENTRY_OVERHEAD_BYTES;
        if (size <= maxBytes - bytes && !entries.containsKey(key)) {
            entries.put(key, new Entry(ByteBufUtil.getBytes(records), now));
            bytes += size;
        }
    }

    synchronized void remove(Key key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            bytes -= entry.records.length + ENTRY_OVERHEAD_BYTES;
        }
    }
}
