// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.compaction.CompactionPlan;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Compacts the logs of one {@link LogHost}, dirtiest first. Only one log is compacted at a time, so
 * only one key map is in memory.
 */
final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

    private final PartitionContext context;
    private final Collection<PartitionLog> logs;
    private final ReentrantLock turn = new ReentrantLock();
    private final AtomicInteger holds = new AtomicInteger();
    private volatile boolean closed;

    /**
     * Creates a compactor.
     *
     * @param logs a live view of the host's logs
     */
    Compactor(PartitionContext context, Collection<PartitionLog> logs) {
        this.context = context;
        this.logs = logs;
    }

    /** Stops compacting after the current log. */
    void close() {
        closed = true;
    }

    /**
     * Suspends compaction until the returned registration is closed. Blocks until a compaction in
     * progress has finished.
     */
    Registration hold() {
        turn.lock(); // waits for a compaction in progress
        try {
            holds.incrementAndGet();
        } finally {
            turn.unlock();
        }
        var once = new AtomicBoolean();
        return () -> {
            if (once.compareAndSet(false, true)) {
                holds.decrementAndGet();
            }
        };
    }

    boolean isHeld() {
        return holds.get() > 0;
    }

    /** Compacts logs until none is due. Blocks. */
    void run() {
        // Bound the work: a log whose keys did not all fit is due again and can wait for the next
        // run.
        int most = logs.size();
        var waiting = new HashSet<PartitionLog>();
        boolean more = true;
        for (int i = 0; i < most && more && !closed; i++) {
            turn.lock();
            try {
                more = holds.get() == 0 && compactDirtiest(waiting);
            } finally {
                turn.unlock();
            }
        }
    }

    private boolean compactDirtiest(Set<PartitionLog> waiting) {
        Candidate next = dirtiest(waiting);
        if (next == null) {
            return false;
        }
        LOG.debug("Compacting log {} up to offset {}", next.log().logId(), next.plan().end());
        if (!next.log().compaction().run(next.plan(), context.clock().wallMillis())) {
            waiting.add(next.log());
        }
        return true;
    }

    private @Nullable Candidate dirtiest(Set<PartitionLog> waiting) {
        long now = context.clock().wallMillis();
        Candidate best = null;
        for (PartitionLog log : logs) {
            CompactionPlan plan = waiting.contains(log) ? null : log.compaction().due(now);
            if (plan != null && (best == null || plan.dirtyRatio() > best.plan().dirtyRatio())) {
                best = new Candidate(log, plan);
            }
        }
        return best;
    }

    private record Candidate(PartitionLog log, CompactionPlan plan) {}
}
