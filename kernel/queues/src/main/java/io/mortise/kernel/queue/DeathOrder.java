// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/**
 * The order in which a queue's waiting dead letters died. It is kept in memory for the first of
 * them; the others follow in append order, which is also the right order for expired ones. Used on
 * the lane.
 */
final class DeathOrder {
    private static final int MAX_DEATHS = 4096;

    record Death(ReadyQueue line, long offset) {}

    private final ArrayDeque<Death> deaths = new ArrayDeque<>(0);

    /** Whether every waiting letter is listed. */
    private boolean complete;

    /**
     * Notes a death.
     *
     * @param othersWait whether the queue has other waiting dead letters
     */
    void add(ReadyQueue line, long offset, DeathReason reason, boolean othersWait) {
        if (!othersWait) {
            deaths.clear();
            complete = true;
        }
        complete &= reason != DeathReason.EXPIRED && deaths.size() < MAX_DEATHS;
        if (complete) {
            deaths.add(new Death(line, offset));
        }
    }

    /** Called when a letter comes back, which the listed ones must not overtake. */
    void clear() {
        deaths.clear();
        complete = false;
    }

    /** Returns the letter that must leave next, or null if the append order decides. */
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
