// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.retention;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.TimeUnit;

/**
 * Keeps compaction and thinning away from a log while another node copies it. Each read of the copy
 * defers them for a while, so a copy that is abandoned needs no cleanup. A move to another engine
 * holds the gate instead. Thread-safe.
 */
public final class RewriteGate {
    /** The result of {@link #defer} while a rewrite is in progress. */
    public static final long REWRITING = -1;

    private static final long DEFERRAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private long deferredUntilNanos;
    private long begun;
    private int inProgress;
    private boolean held;

    RewriteGate(Clock clock) {
        this.clock = clock;
        this.deferredUntilNanos = clock.nanoTime();
    }

    /** Returns true if a rewrite may run, in which case the caller must call {@link #end}. */
    public synchronized boolean tryBegin() {
        if (held || deferredUntilNanos - clock.nanoTime() > 0) {
            return false;
        }
        begun++;
        inProgress++;
        return true;
    }

    public synchronized void end() {
        inProgress--;
    }

    /** Prevents rewrites until {@link #release}. Returns false if one is in progress. */
    public synchronized boolean tryHold() {
        held = inProgress == 0;
        return held;
    }

    public synchronized void release() {
        held = false;
    }

    /**
     * Defers further rewrites.
     *
     * @return the number of rewrites so far, or {@link #REWRITING}. If two calls return the same
     *     number, the log was not rewritten between them
     */
    public synchronized long defer() {
        deferredUntilNanos = clock.nanoTime() + DEFERRAL_NANOS;
        return inProgress > 0 ? REWRITING : begun;
    }
}
