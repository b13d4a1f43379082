// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.LogStatus.Phase;
import io.mortise.spi.Refusal;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Performs the in-memory state transitions of one partition: becoming leader, changing engines and
 * stopping. {@link LogControl} does the corresponding I/O. The transitions take the lock of {@link
 * LogStatus}.
 */
final class LogLeadership {
    private final PartitionLog log;
    private final LogStatus status;
    private final LogRounds rounds;

    LogLeadership(PartitionLog log) {
        this.log = log;
        this.status = log.status();
        this.rounds = log.rounds();
    }

    /**
     * Makes the partition the leader. After a failed round, batches acknowledged at durability
     * {@code MEMORY} are still in the ring, and writing resumes with them at the engine's end
     * offset.
     *
     * @param moves true to hold new batches in the ring for an engine change, as {@link #holdBack}
     *     does
     */
    void lead(
            EngineWriter through,
            LogStorage opened,
            PartitionState found,
            int epoch,
            boolean moves) {
        status.lock.lock();
        try {
            status.writer = through;
            status.storage = opened;
            status.leaderEpoch = epoch;
            status.logStart = opened.startOffset();
            boolean goesOn = goesOn(opened);
            if (!goesOn) {
                status.startAt(opened.endOffset(), found);
            }
            status.state.lead(epoch, status.logEnd);
            status.restable();
            status.proven = false;
            rounds.begin(moves);
            status.phase = Phase.LEADING;
            if (goesOn) {
                rounds.enqueue(through);
            }
        } finally {
            status.lock.unlock();
        }
        through.wake();
        log.moved();
    }

    private boolean goesOn(LogStorage opened) {
        return status.logEnd > status.writtenOffset && status.writtenOffset == opened.endOffset();
    }

    /** Returns true if the partition accepts appends. */
    boolean isLeading() {
        return is(Phase.LEADING);
    }

    /** Returns true if the partition is waiting to be opened, after a failure or for an engine. */
    boolean isRecovering() {
        return is(Phase.RECOVERING);
    }

    private boolean is(Phase phase) {
        status.lock.lock();
        try {
            return status.phase == phase;
        } finally {
            status.lock.unlock();
        }
    }

    // Changing engines.

    /**
     * Holds new batches in the ring instead of writing them. A round in progress still completes.
     *
     * @return the writer whose round the caller must wait for, or null if the partition is not the
     *     leader
     */
    @Nullable EngineWriter holdBack() {
        status.lock.lock();
        try {
            boolean leads = status.phase == Phase.LEADING;
            rounds.holdBack(leads);
            return leads ? status.writer : null;
        } finally {
            status.lock.unlock();
        }
    }

    /** Resumes writing with {@code target}, starting with the batches held in the ring. */
    void goOn(EngineWriter target) {
        status.lock.lock();
        try {
            rounds.holdBack(false);
            EngineWriter before = status.writer;
            if (before == null) {
                return;
            }
            long unwritten = status.unwrittenBytes();
            before.addUnwritten(-unwritten);
            target.addUnwritten(unwritten);
            status.writer = target;
            Phase phase = status.phase;
            boolean writes = phase == Phase.LEADING || phase == Phase.CLOSING;
            if (writes && status.logEnd > status.writtenOffset) {
                rounds.enqueue(target);
            }
        } finally {
            status.lock.unlock();
        }
        target.wake();
    }

    // Giving up leadership.

    /**
     * Stops accepting appends. Batches that are already sequenced are still written.
     *
     * @return the writer that the caller must wait for, or null if the log is not open
     */
    @Nullable EngineWriter retire(Refusal why) {
        status.lock.lock();
        try {
            status.unavailable = why;
            Phase phase = status.phase;
            boolean writes = phase == Phase.LEADING || phase == Phase.CLOSING;
            status.phase = writes ? Phase.CLOSING : Phase.DOWN;
            return status.writer;
        } finally {
            status.lock.unlock();
        }
    }

    /**
     * Marks the partition as closed and fails its pending appends. The partition must already be
     * detached from its writer.
     */
    void down() {
        List<CallbackDispatcher> touched = new ArrayList<>();
        status.lock.lock();
        try {
            status.phase = Phase.DOWN;
            rounds.holdBack(false);
            status.giveUpUnwritten(status.unavailable);
            status.writer = null;
            status.storage = null;
            status.lanes.touchReady(touched);
            status.lanes.clear();
        } finally {
            status.lock.unlock();
        }
        touched.forEach(CallbackDispatcher::fire);
        log.moved();
    }

    /** Records that there is no open log until the next {@link #lead}, and why. */
    void withoutStorage(Refusal why) {
        status.storage = null;
        status.unavailable = why;
        log.moved();
    }

    /** Marks the partition as waiting for an engine or for the next attempt to open it. */
    void recovering(Refusal why) {
        status.lock.lock();
        try {
            status.unavailable = why;
            if (status.phase == Phase.DOWN) {
                status.phase = Phase.RECOVERING;
            }
        } finally {
            status.lock.unlock();
        }
    }
}
