// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.Durability;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Moves a partition from one storage engine to another while it remains open. Follows the threading
 * rules of {@link LogControl} and runs under its lock.
 */
final class EngineChange {
    private static final Logger LOG = LoggerFactory.getLogger(EngineChange.class);

    private final LogStateMachine log;
    private final PartitionContext context;
    private final LogControl control;
    private final Generations generations;

    /** Guarded by the lock of {@link LogControl}. */
    private @Nullable CompletableFuture<Void> inProgress;

    private volatile @Nullable String failure;

    EngineChange(LogStateMachine log, PartitionContext context, LogControl control) {
        this.log = log;
        this.context = context;
        this.control = control;
        this.generations = control.generations();
    }

    /**
     * Returns a future that completes when the current move succeeds or is abandoned, or null if no
     * move is in progress.
     */
    @Nullable CompletableFuture<Void> inProgress() {
        return inProgress;
    }

    /** Returns why the last attempt failed, or null if it did not. Thread-safe. */
    @Nullable String failure() {
        return failure;
    }

    /**
     * Starts the move. New appends are held in the ring until it ends, and the old engine's data is
     * forced to disk if that engine supports it.
     */
    void begin(GenerationChain open) {
        EngineWriter from = log.holdBack();
        if (from == null) {
            return; // the log is being closed or reopened
        }
        inProgress = new CompletableFuture<>();
        try {
            Durability strongest = Collections.max(levels(open));
            open.configure(log.info().settings().logConfig(strongest, 0));
            from.detach(log, strongest == Durability.DISK)
                    .thenRunAsync(
                            () -> control.runExclusively(() -> completeMove(open)),
                            context.scheduler()::execute);
        } catch (IOException | RuntimeException e) {
            abortMove(open, e);
        }
    }

    private void completeMove(GenerationChain open) {
        try {
            PartitionSettings settings = PartitionSettings.of(log.info().topic());
            if (!log.isOpen()) {
                resumeOnCurrentEngine(open); // the log is being closed or will be reopened
                return;
            }
            if (!open.equals(control.storage())) {
                finish(); // the log has been reopened in the meantime
                control.applySettings();
                return;
            }
            if (Generations.behind(open, settings)) {
                generations.begin(open, settings, control.openingEpoch());
                log.offsetsReserved(generations.reserve(open, open.endOffset()));
                log.info().configure(settings);
                generations.drop(open, open.startOffset());
            }
            failure = null;
            log.resume(open.active().engine().writer());
            finish();
            control.applySettings();
        } catch (IOException | RuntimeException e) {
            abortMove(open, e);
        }
    }

    /**
     * Resumes writing to the current engine, but only if it supports the topic's durability level,
     * which may have changed during the move. Otherwise appends would be acknowledged with a
     * durability that they do not have.
     */
    private void resumeOnCurrentEngine(GenerationChain open) {
        PartitionSettings settings = PartitionSettings.of(log.info().topic());
        if (levels(open).contains(settings.durability()) && restoreDurability(open, settings)) {
            log.info().configure(settings);
            log.resume(open.active().engine().writer());
        }
        finish();
    }

    /**
     * Resets the engine from its strongest durability level to the topic's level. At the stronger
     * level, a round that is never forced would never complete. Returns false if the reset failed
     * and the log is reopened instead.
     */
    private boolean restoreDurability(GenerationChain open, PartitionSettings settings) {
        try {
            open.configure(control.engineConfig(open, settings));
            return true;
        } catch (IOException | RuntimeException e) {
            log.storageFailed(
                    open,
                    new IOException(
                            "the storage engine cannot be reset to the topic's durability"
                                    + " level",
                            e));
            // If the log is being closed, its pending appends must still be written.
            return !log.isOpen();
        }
    }

    private static Set<Durability> levels(GenerationChain open) {
        return open.active().engine().engine().durabilities();
    }

    private void finish() {
        CompletableFuture<Void> done = inProgress;
        inProgress = null;
        if (done != null) {
            done.complete(null);
        }
    }

    /**
     * Handles a failed move. The partition continues on the old engine until the next attempt if
     * that is safe, and is reopened otherwise.
     */
    private void abortMove(GenerationChain open, Exception cause) {
        LOG.error("Cannot move {} to its new storage engine; the move will be retried", log, cause);
        failure = String.valueOf(cause.getMessage());
        if (generations.known()) {
            resumeOnCurrentEngine(open);
            context.scheduler()
                    .schedule(control::lockAndApplySettings, control.longestDelayNanos());
        } else {
            // Do not write the held appends to a log in which a restart might not find them.
            finish();
            log.storageFailed(
                    open,
                    new IOException(
                            "the contents of the partition's generation file are unknown"
                                    + " after a failure",
                            cause));
        }
    }
}
