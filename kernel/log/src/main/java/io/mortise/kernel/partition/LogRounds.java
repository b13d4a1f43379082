// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.CommitRule.Progress;
import io.mortise.kernel.partition.LogStatus.Phase;
import io.mortise.spi.Durability;
import io.mortise.spi.Refusal;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects one partition to its {@link EngineWriter}: supplies the batches for each write round and
 * applies the result. The state is guarded by the lock of {@link LogStatus}.
 */
final class LogRounds {
    private static final Logger LOG = LoggerFactory.getLogger(LogRounds.class);

    private final PartitionLog log;
    private final PartitionContext context;
    private final LogStatus status;

    // Guarded by the lock.
    private boolean queued;

    /** True while new batches are held in the ring for an engine change. */
    private boolean heldBack;

    /**
     * A failure outside of a round that requires reopening the log, until the writer handles it.
     */
    private @Nullable IOException failure;

    /** The next entry in the writer's stack of partitions with unwritten batches. */
    @Nullable LogRounds nextDirty;

    LogRounds(PartitionLog log, PartitionContext context) {
        this.log = log;
        this.context = context;
        this.status = log.status();
    }

    // The following methods are called with the lock held.

    /** Queues the partition for the writer's next round, unless its batches are being held. */
    void enqueue(EngineWriter target) {
        if (!heldBack) {
            enqueueAlways(target);
        }
    }

    private void enqueueAlways(EngineWriter target) {
        if (!queued) {
            queued = true;
            target.enqueue(this);
        }
    }

    /**
     * Resets the state for a new leader epoch, discarding any pending failure of the previous one.
     */
    void begin(boolean holdsBack) {
        failure = null;
        heldBack = holdsBack;
    }

    /** Sets whether new batches are held in the ring instead of being written. */
    void holdBack(boolean holds) {
        heldBack = holds;
    }

    /**
     * Reports the progress of all offsets below {@code end} to the commit rule. Returns true if the
     * high watermark advanced.
     */
    boolean advance(long end, Progress progress, Durability asked) {
        return context.commitRule().commits(log, end, progress, asked) && status.advance(end);
    }

    // The following methods are called by the writer.

    /** Fills {@code run} with the unwritten batches. Returns false if there is nothing to write. */
    boolean gather(WriteRun run) {
        IOException failure = takeFailure();
        if (failure != null) {
            LOG.warn(
                    "The storage of {} failed; it refuses appends until it has been reopened",
                    log,
                    failure);
            List<CallbackDispatcher> touched = new ArrayList<>();
            failed(failure, touched);
            touched.forEach(CallbackDispatcher::fire);
            return false;
        }
        status.lock.lock();
        try {
            queued = false;
            return gatherNow(run);
        } finally {
            status.lock.unlock();
        }
    }

    private boolean gatherNow(WriteRun run) {
        LogStorage target = status.storage;
        EngineWriter writer = status.writer;
        Phase phase = status.phase;
        boolean writes = phase == Phase.LEADING || phase == Phase.CLOSING;
        if (!writes || heldBack || target == null || writer == null) {
            return false;
        }
        run.begin(this, target, log.settings().durability(), status.leaderEpoch);
        status.ring.gather(run);
        if (!run.isEmpty() && run.endOffset() < status.logEnd) {
            enqueue(writer);
        }
        return !run.isEmpty();
    }

    private @Nullable IOException takeFailure() {
        status.lock.lock();
        try {
            IOException taken = failure;
            failure = null;
            if (taken != null) {
                queued = false;
            }
            return taken;
        } finally {
            status.lock.unlock();
        }
    }

    /** Called when the batches of {@code run} have been written to the operating system. */
    void flushed(WriteRun run, List<CallbackDispatcher> touched) {
        boolean advanced;
        status.lock.lock();
        try {
            run.written();
            status.writtenOffset = run.endOffset();
            advanced = advance(run.endOffset(), Progress.FLUSHED, run.durability);
            status.proven |= run.durability != Durability.DISK;
            status.lanes.touchReady(touched);
        } finally {
            status.lock.unlock();
        }
        ended(advanced);
    }

    /** Called when the batches of {@code run} have been forced to the storage device. */
    void forced(WriteRun run, List<CallbackDispatcher> touched) {
        boolean advanced;
        status.lock.lock();
        try {
            advanced = advance(run.endOffset(), Progress.FORCED, run.durability);
            status.proven = true;
            status.lanes.touchReady(touched);
        } finally {
            status.lock.unlock();
        }
        ended(advanced);
    }

    private void ended(boolean advanced) {
        if (advanced) {
            log.moved();
        }
        boolean due;
        boolean spent;
        status.lock.lock();
        try {
            due = status.state.pictureDue(status.highWatermark);
            long bound = status.offsetBound - Generations.RESERVED / 2;
            spent = !status.reserving && status.logEnd > bound;
            status.reserving |= spent;
        } finally {
            status.lock.unlock();
        }
        if (spent) {
            ForeignExecutors.on(context.scheduler()::execute, log.control()::reserve);
        }
        if (due) {
            ForeignExecutors.on(context.scheduler()::execute, log.control()::snapshot);
        }
    }

    /** Handles a failed round. The partition gives up leadership until it has been reopened. */
    void failed(Throwable cause, List<CallbackDispatcher> touched) {
        Refusal why =
                log.cannotWrite("its storage failed. Try again; 'mortise status' shows the cause");
        boolean wasProven;
        status.lock.lock();
        try {
            wasProven = status.proven;
            status.state.damage();
            if (status.phase == Phase.LEADING) {
                status.phase = Phase.RECOVERING;
                status.unavailable = why;
            }
            // Keep batches acknowledged at durability MEMORY, even if the level has changed.
            boolean keeps = status.highWatermark > status.writtenOffset;
            if (status.phase == Phase.CLOSING || !keeps) {
                status.giveUpUnwritten(why);
            }
            status.lanes.touchReady(touched);
        } finally {
            status.lock.unlock();
        }
        context.scheduler().execute(() -> log.control().failed(why, wasProven));
    }

    // The following methods are called by other components.

    /**
     * Commits all offsets below {@code end}. Called by a {@link CommitRule} that commits
     * asynchronously.
     *
     * @param leaderEpoch the epoch in which the batches were appended; a commit for an earlier
     *     epoch is ignored
     */
    void committed(int leaderEpoch, long end) {
        List<CallbackDispatcher> touched = new ArrayList<>();
        boolean advanced;
        status.lock.lock();
        try {
            advanced =
                    leaderEpoch == status.leaderEpoch
                            && status.advance(Math.min(end, status.logEnd));
            status.lanes.touchReady(touched);
        } finally {
            status.lock.unlock();
        }
        ended(advanced);
        touched.forEach(CallbackDispatcher::fire);
    }

    /**
     * Reports that the log {@code of} failed outside of a round and must be reopened. The writer
     * handles the failure between two rounds.
     */
    void failed(LogStorage of, IOException cause) {
        EngineWriter target;
        status.lock.lock();
        try {
            target = status.writer;
            boolean leads = status.phase == Phase.LEADING;
            if (!leads || target == null || !of.equals(status.storage)) {
                return;
            }
            failure = cause;
            enqueueAlways(target);
        } finally {
            status.lock.unlock();
        }
        target.wake();
    }

    /** Returns true if the partition is not queued for a round. */
    boolean isSettled() {
        status.lock.lock();
        try {
            return !queued;
        } finally {
            status.lock.unlock();
        }
    }
}
