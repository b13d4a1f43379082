// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.Registration;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Supplies verified blocks from memory, the disk or the store, and reads ahead. Thread-safe. */
final class Blocks {
    /** From this window on, a request of the read-ahead extends to the end of its object. */
    private static final int WHOLE_OBJECTS_WINDOW = 8;

    private static final int MAX_DOWNLOADS = 48;
    private static final int CHECKSUM_ATTEMPTS = 3;
    private static final long MAX_WAIT_SECONDS = 10;

    private final ObjectStore store;
    private final DiskCache disk;
    private final Scheduler scheduler;
    private final BlockCache memory;
    private final ReadAheadWindows windows;
    private final int transitBytes;
    private final Semaphore downloads;
    private final Semaphore diskReads;
    private final Metrics.Counter hits;
    private final Metrics.Counter misses;

    Blocks(ObjectStore store, DiskCache disk, PluginContext context, TierSizes sizes) {
        this.store = store;
        this.disk = disk;
        this.scheduler = context.scheduler();
        // A smaller disk cache would evict the blocks before their readers come.
        boolean spills = disk.maxBytes() >= 4L * sizes.memoryBytes();
        this.memory =
                new BlockCache(sizes.memoryBytes(), context.clock(), it -> spills && disk.has(it));
        this.windows = new ReadAheadWindows(context.clock());
        this.transitBytes = sizes.memoryBytes() / 2;
        this.downloads = new Semaphore(transitBytes, true);
        this.diskReads = new Semaphore(transitBytes, true);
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

    ReadAheadWindows windows() {
        return windows;
    }

    boolean isCached(Block block) {
        return memory.isPresent(block) || disk.has(block);
    }

    private boolean isCachedOrLoading(Block block) {
        return memory.isPresentOrLoading(block) || disk.has(block);
    }

    /** Returns a view of a block, whose bytes must not be changed. */
    ByteBuffer get(Block block) throws IOException {
        if (isCachedOrLoading(block)) {
            hits.add(1);
        }
        ByteBuffer content = null;
        while (content == null) { // The read-ahead omits a damaged block, and load reports it.
            content = memory.request(block, _ -> Map.of(block, load(block))).await().get(block);
        }
        return content.duplicate();
    }

    private ByteBuffer load(Block block) throws IOException, InterruptedException {
        // Downloads that hang must not delay cached blocks, so each source has its own limit.
        ByteBuffer content = null;
        if (disk.has(block)) {
            try (Registration _ = reserve(diskReads, block)) {
                content = disk.read(block);
            }
        }
        if (content == null) {
            try (Registration _ = reserve(downloads, block)) {
                content = download(block);
                downloaded(block, content);
            }
        }
        return content;
    }

    private Registration reserve(Semaphore transit, Block block)
            throws IOException, InterruptedException {
        if (!transit.tryAcquire(weight(block), MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("the object store is too slow for all readers");
        }
        return () -> transit.release(weight(block));
    }

    private void downloaded(Block block, ByteBuffer content) {
        misses.add(1);
        disk.write(block, content);
    }

    private int weight(Block block) {
        return Math.clamp(block.length(), transitBytes / MAX_DOWNLOADS, transitBytes);
    }

    /** Reads a block from the store. A single wrong response is not taken for damage. */
    ByteBuffer download(Block block) throws IOException {
        for (int i = 0; i < CHECKSUM_ATTEMPTS; i++) {
            ByteBuffer content =
                    ByteBuffer.wrap(store.read(block.key(), block.position(), block.length()));
            if (content.limit() < block.length()) {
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
     * Starts one download for each object within a window, as far as the memory has room.
     *
     * @param ahead the blocks after the reader's current one, also those of an object beyond the
     *     window
     */
    void readAhead(List<Block> ahead, int window) {
        int windowEnd = Math.min(window, ahead.size());
        int limit = window < WHOLE_OBJECTS_WINDOW ? windowEnd : ahead.size();
        for (int from = 0; from < windowEnd; from++) {
            int to = from;
            while (to < limit
                    && ahead.get(to).key().equals(ahead.get(from).key())
                    && !isCachedOrLoading(ahead.get(to))) {
                to++;
            }
            if (to > from) {
                // Blocks that are not needed next can wait until one request gets all of them.
                Runnable download =
                        memory.requestAhead(
                                ahead.subList(from, to),
                                from == 0 ? 1 : to - from,
                                this::downloadTogether);
                if (download == null) {
                    return;
                }
                scheduler.execute(download);
            }
        }
    }

    /** Downloads consecutive blocks with one request, and returns the intact ones. */
    private Map<Block, ByteBuffer> downloadTogether(List<Block> blocks) throws IOException {
        int begin = blocks.getFirst().position();
        byte[] all =
                store.read(
                        blocks.getFirst().key(),
                        begin,
                        blocks.stream().mapToInt(Block::length).sum());
        Map<Block, ByteBuffer> intact = new LinkedHashMap<>();
        for (Block block : blocks) {
            int from = block.position() - begin;
            if (from + block.length() > all.length) {
                break;
            }
            ByteBuffer content = ByteBuffer.wrap(all).slice(from, block.length());
            if (block.matches(content)) {
                downloaded(block, content);
                intact.put(block, content);
            }
        }
        return intact;
    }

    void consumed(Block block) {
        memory.finish(block);
        disk.consumed(block);
    }

    void evict(Block block) {
        memory.remove(block);
        disk.evict(block);
    }
}
