// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Supplies verified blocks from memory, the disk or the store, and reads ahead. Thread-safe. */
final class Blocks {
    /** At 100 ms for each request, this allows one reader about 200 MB/s. */
    private static final int MAX_READ_AHEAD = 24;

    private static final int MAX_DOWNLOADS = 48;
    private static final int MAX_SEQUENCES = 4096;
    private static final int CHECKSUM_ATTEMPTS = 3;
    private static final int ENTRY_OVERHEAD_BYTES = 300;
    private static final long MAX_WAIT_SECONDS = 10;

    private record Position(String log, long offset) {}

    private final ObjectStore store;
    private final DiskCache disk;
    private final Scheduler scheduler;
    private final MemoryCache<Block, byte[]> memory;
    private final int transitBytes;
    private final Semaphore transit;
    private final Metrics.Counter hits;
    private final Metrics.Counter misses;

    /** The read-ahead, in blocks, of a reader that continues at a position. Guarded by this. */
    private final SequencedMap<Position, Integer> sequences = new LinkedHashMap<>();

    Blocks(ObjectStore store, DiskCache disk, PluginContext context, TierSizes sizes) {
        this.store = store;
        this.disk = disk;
        this.scheduler = context.scheduler();
        this.memory =
                new MemoryCache<>(sizes.memoryBytes(), it -> it.length + ENTRY_OVERHEAD_BYTES);
        this.transitBytes = sizes.memoryBytes() / 2;
        this.transit = new Semaphore(transitBytes, true);
        this.hits =
                context.metrics()
                        .counter(
                                "mortise_remote_cache_hits_total",
                                "Reads of cold records whose block was cached or being downloaded");
        this.misses =
                context.metrics()
                        .counter(
                                "mortise_remote_cache_misses_total",
                                "Blocks that were downloaded for readers");
    }

    byte[] get(Block block) throws IOException {
        if (memory.has(block) || disk.has(block)) {
            hits.add(1);
        }
        return memory.request(block, () -> load(block)).await();
    }

    private byte[] load(Block block) throws IOException, InterruptedException {
        byte[] content = disk.read(block);
        if (content != null) {
            return content;
        }
        if (!transit.tryAcquire(weight(block), MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("the object store is too slow for all readers");
        }
        try {
            content = download(block);
            misses.add(1);
            disk.write(block, content);
            return content;
        } finally {
            transit.release(weight(block));
        }
    }

    private int weight(Block block) {
        return Math.clamp(block.length(), transitBytes / MAX_DOWNLOADS, transitBytes);
    }

    /** Reads a block from the store. A single wrong response is not taken for damage. */
    byte[] download(Block block) throws IOException {
        for (int i = 0; i < CHECKSUM_ATTEMPTS; i++) {
            byte[] content = store.read(block.key(), block.position(), block.length());
            if (content.length < block.length()) {
                // An operator may be copying it back.
                throw new UnusableObjectException(
                        block.key(), "is incomplete from offset " + block.baseOffset() + " on");
            }
            if (block.matches(content)) {
                return content;
            }
        }
        throw new CorruptLogException(
                "the object %s fails its checksum at the offsets %d to %d"
                        .formatted(block.key(), block.baseOffset(), block.endOffset() - 1),
                block.key(),
                block.baseOffset(),
                block.endOffset());
    }

    /**
     * Returns the number of blocks to read ahead for a reader that enters a block, and doubles it
     * for the next.
     */
    synchronized int enter(String log, long offset, Block block) {
        Integer window = sequences.remove(new Position(log, Math.min(offset, block.baseOffset())));
        int now = window == null ? 0 : window;
        sequences.merge(
                new Position(log, block.endOffset()),
                Math.clamp(2L * now, 2, MAX_READ_AHEAD),
                Math::max);
        if (sequences.size() > MAX_SEQUENCES) {
            sequences.pollFirstEntry();
        }
        return now;
    }

    /** Starts downloads, as far as that leaves room for blocks that readers wait for. */
    void readAhead(List<Block> blocks) {
        int room = transit.availablePermits() - transitBytes / 8;
        for (Block block : blocks) {
            if (!memory.has(block) && !disk.has(block)) {
                room -= weight(block);
                if (room < 0) {
                    return;
                }
                scheduler.execute(memory.request(block, () -> load(block)));
            }
        }
    }

    void consumed(Block block) {
        disk.consumed(block);
    }

    void evict(Block block) {
        memory.remove(block);
        disk.evict(block);
    }
}
