// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The batches of one partition that a broker node has in memory. Thread-safe. */
final class CachedChunks {
    private final ConcurrentSkipListMap<Long, Chunk> chunks = new ConcurrentSkipListMap<>();

    void add(Chunk chunk) {
        if (chunk.bytes().isReadable()) {
            chunks.merge(
                    chunk.from(), chunk, (known, _) -> known.next() > chunk.next() ? known : chunk);
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal chunk has a later place in the cache.
    void remove(Chunk chunk) {
        chunks.computeIfPresent(chunk.from(), (_, known) -> known == chunk ? null : known);
    }

    void clear() {
        chunks.clear();
    }

    /**
     * Returns whole batches from {@code offset} that end by {@code end}, or null if the first is
     * missing.
     *
     * @param unaborted true to stop at records that may be aborted
     */
    @Nullable FetchedBatches read(long offset, long end, int maxBytes, boolean unaborted) {
        List<ByteBuf> slices = new ArrayList<>();
        long next = offset;
        long room = maxBytes;
        while (next < end && room > 0) {
            Map.Entry<Long, Chunk> found = chunks.floorEntry(next);
            if (found == null
                    || found.getValue().next() <= next
                    || (unaborted && !found.getValue().unaborted())) {
                break;
            }
            ByteBuf bytes = found.getValue().bytes();
            int from = 0;
            while (from < bytes.writerIndex() && BatchFormat.nextOffset(bytes, from) <= next) {
                from += BatchFormat.sizeBytes(bytes, from);
            }
            int to = from;
            while (to < bytes.writerIndex()
                    && BatchFormat.nextOffset(bytes, to) <= end
                    && (next == offset || BatchFormat.sizeBytes(bytes, to) <= room)) {
                next = BatchFormat.nextOffset(bytes, to);
                room -= BatchFormat.sizeBytes(bytes, to);
                to += BatchFormat.sizeBytes(bytes, to);
            }
            if (to == from) {
                break;
            }
            slices.add(bytes.slice(from, to - from));
        }
        return slices.isEmpty() && offset < end
                ? null
                : MirroredBatches.of(offset, next, slices, List.of());
    }
}
