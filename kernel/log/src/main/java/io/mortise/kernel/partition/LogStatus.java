// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.mortise.spi.broker.Partition.Producer;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The in-memory state of one partition: its offsets, its writer, and its producer and transaction
 * state. Changes are guarded by one lock, which is never held during I/O. Volatile fields may be
 * read without the lock.
 *
 * <p>{@link Sequencer} updates the state when batches are appended, {@link LogRounds} when they are
 * written, and {@link LogLeadership} when the log is opened, changes engines or is closed.
 */
final class LogStatus {
    /** The lifecycle phase of the log. */
    enum Phase {
        /** The log has not been opened yet, has been closed, or has no engine. */
        DOWN,
        LEADING,
        /** The log is waiting to be opened, for example after a failed round. */
        RECOVERING,
        /** The log refuses new appends, but sequenced batches are still written. */
        CLOSING
    }

    final LogId id;
    final ReentrantLock lock = new ReentrantLock();

    volatile int leaderEpoch;
    volatile long logStart;
    volatile long highWatermark;
    volatile long lastStable;
    volatile long logEnd;
    volatile long writtenOffset;

    /** Reads below this offset bypass the ring, whose copies predate a compaction. */
    volatile long staleBelow;

    /** The open log, or null while there is none. */
    volatile @Nullable LogStorage storage;

    /** The refusal that requests receive while there is no open log. */
    volatile Refusal unavailable;

    // Guarded by the lock.
    final Ring ring;
    final LogState state;
    final CallbackQueues lanes;
    Phase phase = Phase.DOWN;
    @Nullable EngineWriter writer;

    /** The end of the reserved offsets. Offsets at or above it must not be assigned yet. */
    long offsetBound = Long.MAX_VALUE;

    /** True while a reservation of more offsets is in progress. */
    boolean reserving;

    /** True once a round in this leader epoch has reached the topic's durability level. */
    boolean proven;

    LogStatus(LogId id, String label, PartitionContext context, int leaderEpoch) {
        PartitionOptions options = context.options();
        this.id = id;
        this.leaderEpoch = leaderEpoch;
        this.ring =
                new Ring(
                        this,
                        context.memory(),
                        options.smallestChunkBytes(),
                        options.largestChunkBytes());
        this.state = new LogState(options.snapshotBytes());
        this.lanes = new CallbackQueues(this, context.dispatchers());
        this.unavailable = new Refusal(Reason.NOT_READY, label + " is being opened. Try again");
    }

    // Queries.

    EpochEnd endOf(int epoch) {
        lock.lock();
        try {
            return state.endOf(epoch, logEnd);
        } finally {
            lock.unlock();
        }
    }

    List<AbortedTransaction> abortedTransactions(long from, long to) {
        lock.lock();
        try {
            return state.transactions().aborted(from, to);
        } finally {
            lock.unlock();
        }
    }

    List<Producer> producers() {
        lock.lock();
        try {
            return state.producers();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the offset at which compaction must stop. Later records may be uncommitted, unwritten
     * or part of an open transaction.
     */
    long compactableEnd() {
        lock.lock();
        try {
            return Math.min(lastStable, writtenOffset);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the first offset that readers may still get from the ring in its uncompacted form.
     */
    long cachedFrom() {
        RingChunk[] now = ring.chunks();
        return now.length == 0 ? logEnd : Math.max(staleBelow, now[0].baseOffset);
    }

    LastBatches lastBatches() {
        lock.lock();
        try {
            return state.lastBatches(Math.min(lastStable, writtenOffset));
        } finally {
            lock.unlock();
        }
    }

    /** Returns a snapshot for the state file, or null. See {@link LogState#picture}. */
    byte @Nullable [] picture(boolean last) {
        lock.lock();
        try {
            return state.picture(last, logEnd, highWatermark);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the bytes appended since the last snapshot, or 0 while no snapshot can be written
     * because the partition is not the leader.
     */
    long bytesToReplay() {
        lock.lock();
        try {
            return phase == Phase.LEADING ? state.bytesSinceSnapshot() : 0;
        } finally {
            lock.unlock();
        }
    }

    // Updates.

    /** Records the bytes replayed at opening, which the next opening would have to replay again. */
    void replayed(long bytes) {
        lock.lock();
        try {
            state.replayed(bytes);
        } finally {
            lock.unlock();
        }
    }

    /** See {@link Transactions#forget}. */
    boolean forget(Set<Long> markerOffsets) {
        lock.lock();
        try {
            return state.forget(markerOffsets);
        } finally {
            lock.unlock();
        }
    }

    /** Requests a snapshot, which {@link #picture} returns once its batches are durable. */
    void wantPicture() {
        lock.lock();
        try {
            state.wantPicture();
        } finally {
            lock.unlock();
        }
    }

    void expireProducers(long beforeMillis) {
        lock.lock();
        try {
            state.expireProducers(beforeMillis);
        } finally {
            lock.unlock();
        }
    }

    /** Advances the log start offset after the records below {@code offset} were deleted. */
    void startAdvanced(long offset) {
        lock.lock();
        try {
            logStart = Math.max(logStart, offset);
            state.advanceStart(offset);
            restable();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stops reads from the ring below an offset, unless the log was reopened since it was
     * compacted.
     */
    void invalidateCache(LogStorage compacted, long end) {
        lock.lock();
        try {
            if (compacted.equals(storage)) {
                staleBelow = Math.max(staleBelow, end);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Allows the offsets below {@code bound} to be assigned. */
    void reserved(long bound) {
        lock.lock();
        try {
            offsetBound = bound;
            reserving = false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Evicts {@code chunk} if it is the oldest in the ring and fully written. The caller must not
     * hold the lock of another partition.
     */
    boolean giveUp(RingChunk chunk) {
        lock.lock();
        try {
            return ring.giveUp(chunk);
        } finally {
            lock.unlock();
        }
    }

    // The following methods are called with the lock held.

    /** Advances the high watermark to {@code offset}. Returns false if it was already that high. */
    boolean advance(long offset) {
        if (offset <= highWatermark) {
            return false;
        }
        highWatermark = offset;
        restable();
        return true;
    }

    /**
     * Recomputes the last stable offset after the start offset, the high watermark or a transaction
     * has changed.
     */
    void restable() {
        lastStable = state.transactions().lastStable(highWatermark, logStart);
    }

    /** Resets the offsets to the engine's end offset and adopts the recovered state. */
    void startAt(long end, PartitionState found) {
        giveUpUnwritten(unavailable);
        state.become(found);
        staleBelow = 0;
        logEnd = end;
        writtenOffset = end;
        highWatermark = end;
    }

    /**
     * Discards the unwritten batches, clears the ring and fails pending appends with {@code why}.
     */
    void giveUpUnwritten(Refusal why) {
        lanes.fail(why);
        EngineWriter target = writer;
        if (target != null) {
            target.addUnwritten(-unwrittenBytes());
        }
        ring.clear();
        highWatermark = Math.min(highWatermark, writtenOffset);
        lastStable = Math.min(lastStable, highWatermark);
        logEnd = highWatermark;
        writtenOffset = highWatermark;
    }

    long unwrittenBytes() {
        long unwritten = 0;
        for (RingChunk chunk : ring.chunks()) {
            unwritten += chunk.limit() - chunk.writtenPosition();
        }
        return unwritten;
    }
}
