// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The blocks in memory, and the downloads that will add to them. A block that no reader has
 * finished is evicted last, and read-ahead gets only the room that such blocks leave, so it never
 * displaces its own results. Thread-safe.
 */
final class BlockCache {
    private static final int ENTRY_OVERHEAD_BYTES = 300;
    private static final int MAX_READ_AHEAD_REQUESTS = 32;

    /** A block that has not been read for this long has lost its reader. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A block that the disk cache keeps gives its room up after this time, since that costs no
     * download.
     */
    private static final long SPILL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The bytes of a block, and all blocks that share their array. */
    private record Content(ByteBuffer bytes, List<Block> sharing) {}

    private final int maxBytes;
    private final Clock clock;
    private final Predicate<Block> isOnDisk;
    private final Map<Block, Content> contents = new HashMap<>();
    private final Map<Block, Transfer<Map<Block, ByteBuffer>>> loading = new HashMap<>();

    /** The blocks that a reader still needs, with the time of their last use, oldest first. */
    private final SequencedMap<Block, Long> unfinished = new LinkedHashMap<>();

    private final SequencedSet<Block> finished = new LinkedHashSet<>();
    private long bytes;
    private long unfinishedBytes;
    private long readAheadBytes;
    private int readAheadRequests;

    /** Loads consecutive blocks of one object. The result may omit some. */
    interface Loader {
        Map<Block, ByteBuffer> load(List<Block> blocks) throws IOException, InterruptedException;
    }

    BlockCache(int maxBytes, Clock clock, Predicate<Block> isOnDisk) {
        this.maxBytes = maxBytes;
        this.clock = clock;
        this.isOnDisk = isOnDisk;
    }

    private static int weight(Block block) {
        return block.length() + ENTRY_OVERHEAD_BYTES;
    }

    synchronized boolean isPresent(Block block) {
        return contents.containsKey(block);
    }

    synchronized boolean isPresentOrLoading(Block block) {
        return contents.containsKey(block) || loading.containsKey(block);
    }

    /** Returns the transfer that supplies a block to a reader, which must await it. */
    synchronized Transfer<Map<Block, ByteBuffer>> request(Block block, Loader loader) {
        Content present = contents.get(block);
        if (present != null) {
            markUnfinished(block);
            return new Transfer<>(() -> Map.of(block, present.bytes));
        }
        var running = loading.get(block);
        return running != null ? running : register(List.of(block), 0, loader);
    }

    /**
     * Reserves room for as many leading blocks as fit, and returns their download, which the caller
     * must run.
     *
     * @return null if fewer than {@code minBlocks} fit
     */
    synchronized @Nullable Runnable requestAhead(List<Block> blocks, int minBlocks, Loader loader) {
        finishAbandoned();
        long room = maxBytes - maxBytes / 4 - unfinishedBytes - readAheadBytes;
        long reserved = 0;
        int count = 0;
        for (Block block : blocks) {
            if (isPresentOrLoading(block) || reserved + weight(block) > room) {
                break;
            }
            reserved += weight(block);
            count++;
        }
        if (count < minBlocks || readAheadRequests == MAX_READ_AHEAD_REQUESTS) {
            return null;
        }
        readAheadBytes += reserved;
        readAheadRequests++;
        shrink();
        return register(List.copyOf(blocks.subList(0, count)), reserved, loader);
    }

    private Transfer<Map<Block, ByteBuffer>> register(
            List<Block> blocks, long reserved, Loader loader) {
        var transfer =
                new Transfer<>(
                        () -> {
                            Map<Block, ByteBuffer> loaded = Map.of();
                            try {
                                loaded = loader.load(blocks);
                                return loaded;
                            } finally {
                                loadEnded(blocks, reserved, loaded);
                            }
                        });
        blocks.forEach(it -> loading.put(it, transfer));
        return transfer;
    }

    private synchronized void loadEnded(
            List<Block> blocks, long reserved, Map<Block, ByteBuffer> loaded) {
        blocks.forEach(loading::remove);
        readAheadBytes -= reserved;
        readAheadRequests -= reserved > 0 ? 1 : 0;
        loaded.forEach(
                (block, content) -> {
                    if (weight(block) <= maxBytes) {
                        contents.put(block, new Content(content, blocks));
                        bytes += weight(block);
                        markUnfinished(block);
                    }
                });
        finishAbandoned();
        shrink();
    }

    private void markUnfinished(Block block) {
        finished.remove(block);
        unfinishedBytes += unfinished.putLast(block, clock.nanoTime()) == null ? weight(block) : 0;
    }

    /** Notes that a reader has reached the end of a block. */
    synchronized void finish(Block block) {
        if (unfinished.remove(block) != null) {
            unfinishedBytes -= weight(block);
            finished.add(block);
        }
    }

    private void finishAbandoned() {
        while (!unfinished.isEmpty()) {
            var oldest = unfinished.firstEntry();
            long idleNanos = clock.nanoTime() - oldest.getValue();
            if (idleNanos <= (isOnDisk.test(oldest.getKey()) ? SPILL_NANOS : ABANDONED_NANOS)) {
                return;
            }
            finish(oldest.getKey());
        }
    }

    private void shrink() {
        while (bytes + readAheadBytes > maxBytes) {
            remove(finished.isEmpty() ? unfinished.firstEntry().getKey() : finished.getFirst());
        }
    }

    /** Frees a block's array. Of the other blocks in it, those that are still needed get a copy. */
    synchronized void remove(Block block) {
        Content removed = contents.get(block);
        if (removed == null) {
            return;
        }
        finish(block);
        for (Block other : removed.sharing) {
            Content content = contents.get(other);
            if (finished.remove(other)) {
                contents.remove(other);
                bytes -= weight(other);
            } else if (content != null) {
                contents.put(
                        other,
                        new Content(
                                ByteBuffer.allocate(other.length())
                                        .put(content.bytes.duplicate())
                                        .flip(),
                                List.of(other)));
            }
        }
    }
}
