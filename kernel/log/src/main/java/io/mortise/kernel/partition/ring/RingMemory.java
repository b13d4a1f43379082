// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.ring;

import io.mortise.kernel.partition.callback.ForeignExecutors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Allocates the memory of all rings from one budget. When memory is needed, chunks that have been
 * written to their engine are evicted, oldest first. Unwritten chunks are never evicted.
 *
 * <p>{@link #reclaim} and {@link #evictIdle} take partition locks one at a time and must not be
 * called while holding one. The other methods may be.
 */
public final class RingMemory {
    /** Netty allocates system memory in blocks of the page size shifted by this value: 2 MiB. */
    private static final int MAX_ORDER = 8;

    private static final int PAGE_BYTES = 8192;

    /** Shared by all instances, because Netty frees an arena only when it is garbage collected. */
    private static final ByteBufAllocator ALLOCATOR =
            new PooledByteBufAllocator(true, 0, 1, PAGE_BYTES, MAX_ORDER, 0, 0, false);

    private final long budgetBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong unwrittenBytes = new AtomicLong();
    private final ConcurrentLinkedDeque<RingChunk> oldestFirst = new ConcurrentLinkedDeque<>();
    private final ConcurrentLinkedQueue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private final ReentrantLock reclaiming = new ReentrantLock();
    private volatile boolean exhausted;

    public RingMemory(long budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** Returns the allocator for temporary copies that last for one read. */
    public ByteBufAllocator allocator() {
        return ALLOCATOR;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    long budgetBytes() {
        return budgetBytes;
    }

    public long unwrittenBytes() {
        return unwrittenBytes.get();
    }

    /** Adjusts the unwritten bytes: positive when sequenced, negative when written or discarded. */
    public void addUnwritten(long bytes) {
        unwrittenBytes.addAndGet(bytes);
    }

    /** Allocates a chunk for {@code owner}, or returns null if it would exceed the budget. */
    @Nullable RingChunk allocate(RingChunk.Owner owner, int bytes, long baseOffset) {
        long used = usedBytes.addAndGet(bytes);
        if (used > budgetBytes && used > bytes) {
            usedBytes.addAndGet(-bytes);
            return null;
        }
        ByteBuf memory = ALLOCATOR.directBuffer(bytes, bytes);
        var chunk = new RingChunk(owner, memory, bytes, baseOffset);
        oldestFirst.addLast(chunk);
        return chunk;
    }

    /**
     * Returns a removed chunk's bytes to the budget. Its memory is freed when the last reader
     * releases it.
     */
    void dropped(RingChunk chunk) {
        chunk.dropped = true;
        usedBytes.addAndGet(-chunk.capacity);
        chunk.release();
    }

    /**
     * Evicts written chunks, oldest first, until {@code bytes} fit in the budget. Returns false if
     * they still do not fit.
     */
    public boolean reclaim(int bytes) {
        reclaiming.lock();
        try {
            Iterator<RingChunk> chunks = oldestFirst.iterator();
            while (usedBytes.get() + bytes > budgetBytes && chunks.hasNext()) {
                if (tryEvict(chunks.next())) {
                    chunks.remove();
                }
            }
            long used = usedBytes.get();
            boolean fits = used == 0 || used + bytes <= budgetBytes;
            exhausted = !fits;
            return fits;
        } finally {
            reclaiming.unlock();
        }
    }

    /** Returns true if the last {@link #reclaim} failed, so that memory waits for a write round. */
    public boolean isExhausted() {
        return exhausted;
    }

    private static boolean tryEvict(RingChunk chunk) {
        return chunk.dropped || (chunk.fullyWritten() && chunk.owner.evict(chunk));
    }

    /** Evicts the written chunks that have had no appends since {@code beforeNanos}. */
    public void evictIdle(long beforeNanos) {
        reclaiming.lock();
        try {
            Iterator<RingChunk> chunks = oldestFirst.iterator();
            while (chunks.hasNext()) {
                RingChunk chunk = chunks.next();
                boolean idle = chunk.lastAppendNanos() - beforeNanos < 0;
                if (chunk.dropped || (idle && tryEvict(chunk))) {
                    chunks.remove();
                }
            }
        } finally {
            reclaiming.unlock();
        }
    }

    /** Runs {@code task} once on {@code executor} when capacity may be available again. */
    public void awaitCapacity(Executor executor, Runnable task) {
        waiters.add(new Waiter(executor, task));
        if (unwrittenBytes.get() == 0) {
            capacityChanged(); // no round is pending that would notify the waiter
        }
    }

    /** Notifies the waiting tasks that they may retry, for example after a round. */
    public void capacityChanged() {
        // Notify only the current waiters, because one that is refused again rejoins the queue.
        int count = waiters.isEmpty() ? 0 : waiters.size();
        for (Waiter waiter; count > 0 && (waiter = waiters.poll()) != null; count--) {
            waiter.tell();
        }
    }

    private record Waiter(Executor executor, Runnable task) {
        void tell() {
            ForeignExecutors.on(executor, task);
        }
    }
}
