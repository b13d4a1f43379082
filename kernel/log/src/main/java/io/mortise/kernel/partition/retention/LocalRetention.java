// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.LogStorage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/**
 * Removes the local copy of records that are in the object store. The log start offset and the
 * holds are not affected. Thread-safe; the methods may block.
 */
public final class LocalRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LocalRetention.class);

    /**
     * Readers may still have local batches for this multiple of the ring's idle time: ten minutes.
     */
    private static final int GRACE_IDLE_TIMES = 20;

    private final LogStateMachine log;
    private final LogControl control;
    private final LogTrimming trimming;
    private final PartitionContext context;
    private final OverdueRecords overdue = new OverdueRecords();

    private volatile long forgottenBelow;

    // Used only by the periodic check, whose runs measure the grace: a suspended process needs all
    // of it.
    private long nextForgotten;
    private long graceLeftNanos;

    public LocalRetention(
            LogStateMachine log,
            LogControl control,
            LogTrimming trimming,
            PartitionContext context) {
        this.log = log;
        this.control = control;
        this.trimming = trimming;
        this.context = context;
    }

    /** Returns the local start offset that the topic's settings ask for. */
    public long wantedStart(long nowMillis) throws IOException {
        LogStorage open = log.storage();
        if (open == null) {
            return 0;
        }
        PartitionSettings settings =
                log.info().settings().withLocalRetention(log.info().tierSettings());
        long end = log.compactableEnd();
        long start =
                Math.max(
                        log.localStartOffset(),
                        Retention.newStart(open.extents(), settings, end, nowMillis));
        synchronized (overdue) {
            return Math.min(
                    end, Math.max(start, overdue.newStart(open, settings, start, end, nowMillis)));
        }
    }

    /** Runs at every retention check, on every replica. */
    public void check() {
        LogStorage open = log.storage();
        if (open == null || log.info().coldEnd() == 0) {
            return;
        }
        if (!context.isReplicated()) {
            trimming.followRoot(); // A commit with an unknown outcome may have succeeded.
        }
        graceLeftNanos -= context.options().retentionNanos();
        if (graceLeftNanos <= 0) {
            forgetAbortedBelow(nextForgotten);
            nextForgotten = log.info().coldEnd();
            graceLeftNanos = GRACE_IDLE_TIMES * context.options().idleNanos();
            log.invalidateCache(open, nextForgotten);
        }
        deleteUploaded();
    }

    /**
     * Called before the log has its first reader. An earlier leader may have removed cold markers.
     */
    public void leadershipWon() {
        LogStorage open = log.storage();
        if (open != null && log.info().coldEnd() > 0) {
            log.invalidateCache(open, log.info().coldEnd());
            forgetAbortedBelow(log.info().coldEnd());
        }
    }

    /**
     * Aborted batches are uploaded without their records, so the list needs only the local ones.
     */
    private synchronized void forgetAbortedBelow(long offset) {
        log.forgetAbortedBelow(offset);
        forgottenBelow = Math.max(forgottenBelow, offset);
    }

    /** Returns the offset below which no reader is told of an aborted transaction. */
    public long forgottenBelow() {
        return forgottenBelow;
    }

    /** Deletes the records below the root's local start, as far as the state file covers them. */
    public void deleteUploaded() {
        LogStorage open = log.storage();
        long localStart = log.info().remoteRoot().localStart();
        if (open == null || localStart <= Math.max(open.startOffset(), log.logStartOffset())) {
            return;
        }
        log.invalidateCache(open, localStart);
        try {
            control.callExclusively(
                    current -> current != null && log.isOpen() && deleteBelow(current, localStart));
        } catch (IOException e) {
            if (e instanceof LogFailedException) {
                log.storageFailed(open, e);
            }
            LOG.warn("Cannot delete the uploaded records of {} from the disk; retrying", log, e);
        }
    }

    private boolean deleteBelow(GenerationChain open, long localStart) throws IOException {
        long offset = Math.min(localStart, control.snapshots().writeUpTo(localStart));
        if (offset <= open.startOffset() || offset > open.endOffset()) {
            return false;
        }
        control.generations().drop(open, offset);
        open.advanceStart(offset);
        return true;
    }
}
