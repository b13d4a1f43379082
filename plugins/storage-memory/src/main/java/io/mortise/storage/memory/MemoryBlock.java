// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.memory;

import io.mortise.spi.record.BatchHeader;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A buffer of consecutive, complete batches. The log's writer only appends to it, so bytes that a
 * reader has received never change. The block is reference-counted by the log and by each slice,
 * and returns its memory to the system and the budget on the last release.
 *
 * <p>Each block has its own off-heap arena, so the garbage collector does not copy it while a log
 * grows. Direct buffers would be freed only by a garbage collection, and one large region only when
 * no part of it is being read. Blocks are not reused, so reading a closed slice fails instead of
 * returning other records. Closing an arena waits until every thread has passed a safepoint, so
 * logs release blocks without holding their lock.
 */
final class MemoryBlock {
    private final MemoryBudget budget;
    private final Arena arena = Arena.ofShared();
    private final ByteBuffer bytes;
    private final AtomicInteger users = new AtomicInteger(1);
    final long baseOffset;
    long endOffset;
    int size;
    long maxTimestampMillis = -1;

    MemoryBlock(MemoryBudget budget, int capacity, long baseOffset) {
        this.budget = budget;
        this.bytes = arena.allocate(capacity).asByteBuffer();
        this.baseOffset = baseOffset;
        this.endOffset = baseOffset;
    }

    boolean fits(int length) {
        return length <= bytes.capacity() - size;
    }

    void append(ByteBuffer source, int from, int length, long end) {
        bytes.put(size, source, from, length);
        for (int at = size; at < size + length; at += BatchHeader.sizeInBytes(bytes, at)) {
            maxTimestampMillis = Math.max(maxTimestampMillis, BatchHeader.maxTimestamp(bytes, at));
        }
        size += length;
        endOffset = end;
    }

    /**
     * Returns the position of the first batch whose last offset is at or after {@code offset}, or
     * {@link #size} if there is none.
     */
    int positionOf(long offset) {
        int at = 0;
        while (at < size && BatchHeader.lastOffset(bytes, at) < offset) {
            at += BatchHeader.sizeInBytes(bytes, at);
        }
        return at;
    }

    /**
     * Returns the end position of a slice that starts at {@code from}. Its batches start before
     * offset {@code limit} and fit into {@code maxBytes}, except that the first batch may be
     * larger.
     */
    int endOfSlice(int from, long limit, int maxBytes) {
        int at = from;
        while (at < size && BatchHeader.baseOffset(bytes, at) < limit) {
            int next = at + BatchHeader.sizeInBytes(bytes, at);
            if (at > from && next - from > maxBytes) {
                break;
            }
            at = next;
        }
        return at;
    }

    long offsetAt(int position) {
        return position == size ? endOffset : BatchHeader.baseOffset(bytes, position);
    }

    /**
     * Truncates the block at {@code position}, with an end offset of at most {@code offset}. The
     * caller must append to another block afterwards.
     */
    void cut(int position, long offset) {
        endOffset = Math.min(offset, offsetAt(position));
        size = position;
        maxTimestampMillis = -1;
        for (int at = 0; at < size; at += BatchHeader.sizeInBytes(bytes, at)) {
            maxTimestampMillis = Math.max(maxTimestampMillis, BatchHeader.maxTimestamp(bytes, at));
        }
    }

    ByteBuffer view(int from, int to) {
        return bytes.slice(from, to - from).asReadOnlyBuffer();
    }

    void retain() {
        users.incrementAndGet();
    }

    /**
     * Releases a reference. The last release waits some microseconds until every thread has seen
     * that the memory is freed, so do not call it under a lock that appends need.
     */
    void release() {
        if (users.decrementAndGet() == 0) {
            arena.close();
            budget.give(bytes.capacity());
        }
    }
}
