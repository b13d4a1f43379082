// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.move;

import io.mortise.spi.runtime.Scheduler;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Lets the partitions of a node copy one at a time, which limits the additional disk space to one
 * partition and the memory to one chunk. Thread-safe.
 */
public final class MoveTurns {
    private final Scheduler scheduler;

    /** The first has the turn. A partition is queued at most once. */
    private final Queue<Runnable> queue = new ArrayDeque<>();

    public MoveTurns(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Runs {@code start} on the scheduler when the earlier turns have ended. */
    synchronized void await(Runnable start) {
        queue.add(start);
        if (queue.size() == 1) {
            scheduler.execute(start);
        }
    }

    /** Ends the current turn. */
    synchronized void end() {
        queue.remove();
        Runnable next = queue.peek();
        if (next != null) {
            scheduler.execute(next);
        }
    }
}
