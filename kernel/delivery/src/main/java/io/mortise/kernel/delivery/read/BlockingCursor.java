// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.read;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBufAllocator;

import java.util.concurrent.CompletableFuture;

/**
 * A blocking {@link LogCursor} that tracks its own position. Not thread-safe, except that any
 * thread may read the position.
 */
public final class BlockingCursor implements LogCursor.Reader {
    /** A callback for offsets that can no longer be read. */
    @FunctionalInterface
    public interface Lost {
        /** Reports the lost offsets from {@code from} (inclusive) to {@code to} (exclusive). */
        void range(long from, long to);
    }

    private final LogCursor cursor;
    private final Lost lost;
    private int fetchBytes;
    private CompletableFuture<FetchedBatches> answer = new CompletableFuture<>();
    private volatile long position;

    /**
     * Creates a cursor that reads up to the last stable offset.
     *
     * @param fetchBytes the number of bytes to request in each read
     */
    public BlockingCursor(
            Partition partition, Scheduler scheduler, long position, int fetchBytes, Lost lost) {
        this(partition, Visibility.STABLE, scheduler, position, fetchBytes, lost);
    }

    public BlockingCursor(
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

    /** See {@link LogReader#keepingStubs}. */
    public void keepStubs() {
        cursor.keepStubs();
    }

    /** Returns the next offset to read. */
    public long position() {
        return position;
    }

    /** Returns the end (exclusive) of the readable offsets. */
    public long end() {
        return cursor.end();
    }

    /** Advances the position to {@code offset}. A lower offset is ignored. */
    public void moveTo(long offset) {
        position = Math.max(position, offset);
    }

    /**
     * Reads whole batches, starting with the one that contains the position. The result is empty at
     * the end of the log. The caller must close it.
     *
     * @throws RefusedException if the log cannot be read now
     */
    public FetchedBatches read() {
        return readInto(new CompletableFuture<>());
    }

    private FetchedBatches readInto(CompletableFuture<FetchedBatches> result) {
        answer = result;
        cursor.skipDeleted(position);
        resume();
        return Stages.join(answer);
    }

    /** Sets the position and the fetch size, and then reads as [#read()] does. */
    public FetchedBatches read(long offset, int maxBytes) {
        position = offset;
        fetchBytes = maxBytes;
        return read();
    }

    /**
     * Like {@link #read(long, int)}, with a timeout after which the cursor must not be used again.
     */
    public FetchedBatches read(long offset, int maxBytes, Scheduler scheduler, long timeoutNanos) {
        position = offset;
        fetchBytes = maxBytes;
        var result = new CompletableFuture<FetchedBatches>();
        try (var _ =
                scheduler.schedule(
                        () ->
                                result.completeExceptionally(
                                        new RefusedException(
                                                Reason.BUSY, "the read has timed out")),
                        timeoutNanos)) {
            return readInto(result);
        }
    }

    @Override
    public void resume() {
        FetchedBatches cached = cursor.read(position, fetchBytes);
        if (cached != null) {
            loaded(cached);
        }
    }

    @Override
    public void loaded(FetchedBatches batches) {
        if (!answer.complete(batches)) {
            batches.close();
        }
    }

    @Override
    public void lost(long from, long to) {
        position = to;
        lost.range(from, to);
    }

    @Override
    public boolean onReadFailure(Refusal refusal) {
        answer.completeExceptionally(new RefusedException(refusal));
        return true;
    }
}
