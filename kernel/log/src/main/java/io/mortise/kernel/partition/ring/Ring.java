// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.ring;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The most recent batches of one partition in memory, contiguous up to the log end offset. Modified
 * under the partition's lock; {@link #chunks} may be called without it.
 */
public final class Ring {
    private static final RingChunk[] NONE = {};

    private final RingChunk.Owner owner;
    private final RingMemory memory;
    private final int smallestChunkBytes;
    private final int largestChunkBytes;
    private volatile int nextChunkBytes;
    private volatile RingChunk[] chunks = NONE;

    public Ring(
            RingChunk.Owner owner,
            RingMemory memory,
            int smallestChunkBytes,
            int largestChunkBytes) {
        this.owner = owner;
        this.memory = memory;
        this.smallestChunkBytes = smallestChunkBytes;
        this.largestChunkBytes = largestChunkBytes;
        this.nextChunkBytes = smallestChunkBytes;
    }

    /** Returns the current chunks, oldest first. The array is never modified. */
    public RingChunk[] chunks() {
        return chunks;
    }

    /** Returns a chunk with room for {@code bytes}, or null if the memory budget is exhausted. */
    public @Nullable RingChunk reserve(int bytes, long nextOffset) {
        RingChunk[] now = chunks;
        if (now.length > 0 && now[now.length - 1].room() >= bytes) {
            return now[now.length - 1];
        }
        RingChunk chunk = memory.allocate(owner, Math.max(bytes, nextChunkBytes), nextOffset);
        if (chunk == null) {
            return null;
        }
        RingChunk[] more = Arrays.copyOf(now, now.length + 1);
        more[now.length] = chunk;
        chunks = more;
        nextChunkBytes = Math.min(largestChunkBytes, nextChunkBytes * 2);
        return chunk;
    }

    /** Returns the size of the chunk that {@link #reserve} would allocate for {@code bytes}. */
    public int chunkBytes(int bytes) {
        return Math.max(bytes, nextChunkBytes);
    }

    /**
     * Evicts {@code chunk} if it is the oldest and fully written. Returns true if it was evicted.
     */
    public boolean evict(RingChunk chunk) {
        RingChunk[] now = chunks;
        if (now.length == 0 || now[0] != chunk || !chunk.fullyWritten()) {
            return false;
        }
        chunks = now.length == 1 ? NONE : Arrays.copyOfRange(now, 1, now.length);
        if (now.length == 1) {
            nextChunkBytes = smallestChunkBytes;
        }
        memory.dropped(chunk);
        return true;
    }

    /** Discards all chunks, including unwritten ones. */
    public void clear() {
        RingChunk[] now = chunks;
        chunks = NONE;
        nextChunkBytes = smallestChunkBytes;
        for (RingChunk chunk : now) {
            memory.dropped(chunk);
        }
    }

    /** Returns the index of the chunk that may contain {@code offset}, or -1 if all start later. */
    static int find(RingChunk[] chunks, long offset) {
        for (int i = chunks.length - 1; i >= 0; i--) {
            if (chunks[i].baseOffset <= offset) {
                return i;
            }
        }
        return -1;
    }

    public long unwrittenBytes() {
        long unwritten = 0;
        for (RingChunk chunk : chunks) {
            unwritten += chunk.limit() - chunk.writtenPosition();
        }
        return unwritten;
    }
}
