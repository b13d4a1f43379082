// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.ring;

import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

/**
 * A reference-counted buffer of consecutive batches with assigned offsets. One thread at a time
 * fills it under the partition's lock. Any number of threads may read the published part without a
 * lock while they hold a reference.
 */
public final class RingChunk {
    /** The partition whose ring contains a chunk. */
    public interface Owner {
        /**
         * Evicts the chunk if it is the oldest in the ring and fully written, and returns true if
         * it did. The caller must not hold the lock of another partition.
         */
        boolean evict(RingChunk chunk);
    }

    private static final VarHandle REFERENCES;

    static {
        try {
            REFERENCES =
                    MethodHandles.lookup().findVarHandle(RingChunk.class, "references", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** The minimum number of bytes between two index entries. */
    private static final int INDEX_INTERVAL_BYTES = 1024;

    final Owner owner;

    /** The underlying buffer, which is released with the last reference. */
    public final ByteBuf memory;

    /** A shared view of {@link #memory}, for absolute access only. */
    public final ByteBuffer view;

    /** A view of {@link #memory} that only the engine's writer uses. */
    public final ByteBuffer writerView;

    final int capacity;
    public final long baseOffset;

    private final int[] indexPositions;
    private final long[] indexOffsets;
    private volatile int indexSize;

    private volatile int limit;
    private volatile long endOffset;
    private volatile long lastAppendNanos;

    /** The number of bytes written to the engine. Guarded by the partition's lock. */
    private int writtenPosition;

    private volatile long writtenOffset;

    /** True once the chunk has been removed from its ring. */
    volatile boolean dropped;

    @SuppressWarnings("unused") // accessed through REFERENCES
    private volatile int references = 1;

    RingChunk(Owner owner, ByteBuf memory, int capacity, long baseOffset) {
        this.owner = owner;
        this.memory = memory;
        this.capacity = capacity;
        this.baseOffset = baseOffset;
        this.view = memory.nioBuffer(0, capacity);
        this.writerView = view.duplicate();
        this.endOffset = baseOffset;
        this.writtenOffset = baseOffset;
        this.indexPositions = new int[capacity / INDEX_INTERVAL_BYTES + 1];
        this.indexOffsets = new long[indexPositions.length];
    }

    /** Acquires a reference. Returns false if the memory has already been released. */
    boolean acquire() {
        int now = (int) REFERENCES.getVolatile(this);
        while (now > 0) {
            if (REFERENCES.compareAndSet(this, now, now + 1)) {
                return true;
            }
            now = (int) REFERENCES.getVolatile(this);
        }
        return false;
    }

    void release() {
        if ((int) REFERENCES.getAndAdd(this, -1) == 1) {
            memory.release();
        }
    }

    public int limit() {
        return limit;
    }

    public long endOffset() {
        return endOffset;
    }

    public long writtenOffset() {
        return writtenOffset;
    }

    public int writtenPosition() {
        return writtenPosition;
    }

    long lastAppendNanos() {
        return lastAppendNanos;
    }

    public boolean fullyWritten() {
        return writtenOffset == endOffset;
    }

    int room() {
        return capacity - limit;
    }

    /** Indexes a batch that is about to be published, if it is far enough from the last entry. */
    public void index(int position, long offset) {
        int size = indexSize;
        if (size == 0 || position - indexPositions[size - 1] >= INDEX_INTERVAL_BYTES) {
            indexPositions[size] = position;
            indexOffsets[size] = offset;
            indexSize = size + 1;
        }
    }

    /** Makes the bytes below {@code position} visible to readers. */
    public void publish(int position, long offset, long nowNanos) {
        lastAppendNanos = nowNanos;
        endOffset = offset;
        limit = position;
    }

    /** Records that the bytes below {@code position} have been written to the engine. */
    public void written(int position, long offset) {
        writtenPosition = position;
        writtenOffset = offset;
    }

    /**
     * Returns the position of the batch that starts at {@code offset}, or the limit if the chunk
     * ends before it. The caller must hold the partition's lock.
     */
    public int positionOf(long offset) {
        return offset >= endOffset ? limit : find(offset, limit);
    }

    /**
     * Returns the position, below {@code end}, of the batch that contains {@code offset}, or -1 if
     * there is none.
     */
    int find(long offset, int end) {
        int position = indexed(offset, end);
        while (position < end) {
            if (BatchHeader.lastOffset(view, position) >= offset) {
                return position;
            }
            position += BatchHeader.sizeInBytes(view, position);
        }
        return -1;
    }

    private int indexed(long offset, int end) {
        int low = 0;
        int high = indexSize - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (indexOffsets[middle] <= offset && indexPositions[middle] < end) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return indexPositions[low];
    }

    /**
     * Returns the position of the last batch of a read that starts at position {@code from}, or -1
     * if no batch qualifies. A batch qualifies if it starts below {@code end}, has a base offset
     * below {@code limitOffset} and fits within {@code maxBytes}. If {@code atLeastOne} is true,
     * the first batch may exceed {@code maxBytes}.
     */
    int findLast(int from, int end, long limitOffset, int maxBytes, boolean atLeastOne) {
        long bound = Math.min(end, (long) from + maxBytes);
        int position = skip(from, bound, limitOffset);
        int last = -1;
        while (position < end && BatchHeader.baseOffset(view, position) < limitOffset) {
            int next = position + BatchHeader.sizeInBytes(view, position);
            if (next > bound && !(atLeastOne && position == from)) {
                break;
            }
            last = position;
            position = next;
        }
        return last;
    }

    /**
     * Returns the position, at least {@code from}, of an indexed batch whose predecessors are all
     * within the limits. A linear search can start there.
     */
    private int skip(int from, long bound, long limitOffset) {
        int low = 0;
        int high = indexSize - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (indexPositions[middle] < bound && indexOffsets[middle] < limitOffset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        // The batch at this entry may itself cross the limit, so start from the previous entry.
        int safe = Math.max(0, low - 1);
        return Math.max(from, indexPositions[safe]);
    }
}
