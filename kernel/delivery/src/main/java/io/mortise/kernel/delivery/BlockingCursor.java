// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBufAllocator;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A {@link LogCursor} for threads that may block, with a position of its own. Used by one thread at
 * a time; any may ask for the position.
 */
public final class BlockingCursor implements LogCursor.Reader {
    /** Hears of offsets that nobody can read any more. */
    @FunctionalInterface
    public interface Lost {
        /**
         * @param to one past the last
         */
        void range(long from, long to);
    }

    private final LogCursor cursor;
    private final Lost lost;
    private int fetchBytes;
    private CompletableFuture<FetchedBatches> answer = new CompletableFuture<>();
    private volatile long position;

    /**
     * @param fetchBytes what it reads at once
     */
    public BlockingCursor(
            Partition partition, Scheduler scheduler, long position, int fetchBytes, Lost lost) {
        this(partition, Visibility.STABLE, scheduler, position, fetchBytes, lost);
    }

    BlockingCursor(
            Partition partition,
            Visibility sees,
            Scheduler scheduler,
            long position,
            int fetchBytes,
            Lost lost) {
        var here = new LoopTurn(Runnable::run, ByteBufAllocator.DEFAULT);
        this.cursor = new LogCursor(here, scheduler, partition, sees, this);
        this.position = position;
        this.fetchBytes = fetchBytes;
        this.lost = lost;
    }

    /** The next offset to read. */
    public long position() {
        return position;
    }

    /** One past the last offset that may be read. */
    public long end() {
        return cursor.end();
    }

    /** What was read up to {@code offset} is done with. */
    public void moveTo(long offset) {
        position = Math.max(position, offset);
    }

    /**
     * Reads whole batches, the first being the one that holds the position; empty at the end. The
     * caller closes them.
     *
     * @throws RefusedException nothing can be read now
     */
    public FetchedBatches read() {
        answer = new CompletableFuture<>();
        cursor.passOverGone(position);
        goOn();
        try {
            return answer.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RefusedException refused ? refused : failed;
        }
    }

    /** The same from anywhere, and so much. */
    FetchedBatches read(long offset, int maxBytes) {
        position = offset;
        fetchBytes = maxBytes;
        return read();
    }

    @Override
    public void goOn() {
        FetchedBatches cached = cursor.read(position, fetchBytes);
        if (cached != null) {
            answer.complete(cached);
        }
    }

    @Override
    public void loaded(FetchedBatches batches) {
        answer.complete(batches);
    }

    @Override
    public void lost(long from, long to) {
        position = to;
        lost.range(from, to);
    }

    @Override
    public boolean givesUp(Refusal refusal) {
        answer.completeExceptionally(new RefusedException(refusal));
        return true;
    }
}
