// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.CommitRule.Progress;
import io.mortise.kernel.partition.LogStatus.Phase;
import io.mortise.spi.Durability;
import io.mortise.spi.Refusal;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One partition as its {@link EngineWriter} sees it: what a round takes of it, and what became of
 * that. Under the lock of {@link LogStatus}.
 */
final class LogRounds {
    private final PartitionLog log;
    private final PartitionContext context;
    private final LogStatus status;

    // Guarded by the lock.
    private boolean queued;

    /** What is sequenced stays in the ring: the log goes from one engine to another. */
    private boolean heldBack;

    /** Why the open log must be opened anew, until the writer sees to it. */
    private @Nullable IOException failure;

    /** The writer's list of what is to be written. */
    @Nullable LogRounds nextDirty;

    LogRounds(PartitionLog log, PartitionContext context) {
        this.log = log;
        this.context = context;
        this.status = log.status();
    }

    // Under the lock.

    /** Something was sequenced, or may be written again. */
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

    /** A leadership begins: no failure of the one before counts. */
    void begin(boolean holdsBack) {
        failure = null;
        heldBack = holdsBack;
    }

    /** Whether what is sequenced stays in the ring. */
    void holdBack(boolean holds) {
        heldBack = holds;
    }

    /** Everything below {@code end} has come further; whether the high watermark moved by that. */
    boolean advance(long end, Progress progress, Durability asked) {
        return context.commitRule().commits(log, end, progress, asked) && status.advance(end);
    }

    // The writer.

    /** Fills {@code run} with what is not written yet; false if there is nothing. */
    boolean gather(WriteRun run) {
        IOException failure = takeFailure();
        if (failure != null) {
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

    /** The operating system has the run. */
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

    /** The device has the run. */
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

    /** A round that held this log failed: it leads no more until it is opened again. */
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
            // What level MEMORY acknowledged is kept, whatever the level is by now.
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

    // Others.

    /**
     * Everything below {@code end} is committed, which the {@link CommitRule} did not know when it
     * was asked.
     *
     * @param leaderEpoch under which it was appended: of an earlier one it says nothing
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
     * The engine says, outside of a round, that {@code of} must be opened anew; the writer sees to
     * it between two rounds.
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

    /** No round holds this log. */
    boolean isSettled() {
        status.lock.lock();
        try {
            return !queued;
        } finally {
            status.lock.unlock();
        }
    }
}
