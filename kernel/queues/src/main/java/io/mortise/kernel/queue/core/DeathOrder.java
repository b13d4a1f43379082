// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/**
 * The order in which a queue's waiting messages were dead-lettered. It is kept in memory only for
 * the first of them; the others follow in append order, which is also the correct order for expired
 * messages. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class DeathOrder {
    static final int MAX_DEATHS = 4096;

    record Death(ReadyQueue line, long offset) {}

    private final ArrayDeque<Death> deaths = new ArrayDeque<>(0);

    /** True if every waiting dead letter is listed. */
    private boolean complete;

    /**
     * Records that a message was dead-lettered.
     *
     * @param othersWait true if the queue has other waiting dead letters
     * @return false if the dead letter takes its place by the append order instead
     */
    boolean add(ReadyQueue line, long offset, DeathReason reason, boolean othersWait) {
        if (!othersWait) {
            deaths.clear();
            complete = true;
        }
        complete &= reason != DeathReason.EXPIRED && deaths.size() < MAX_DEATHS;
        if (complete) {
            deaths.add(new Death(line, offset));
        }
        return complete;
    }

    /** Discards the order when a dead letter is requeued, so that no listed one overtakes it. */
    public void clear() {
        deaths.clear();
        complete = false;
    }

    /** Returns the dead letter to deliver next, or null if the append order decides. */
    @Nullable Death first() {
        Death first = deaths.peek();
        while (first != null
                && (!first.line.waiting().contains(first.offset) || first.line.isUnavailable())) {
            deaths.remove();
            first = deaths.peek();
        }
        return first;
    }
}
