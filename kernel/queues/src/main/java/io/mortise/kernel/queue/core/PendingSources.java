// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Predicate;

/**
 * The sources of one dispatcher that have pending work. It also knows the few of them that must
 * search their log or check their first message, so that a dispatch run need not visit every
 * partition. Confined to the queue's executor ({@code QueueExecutor}).
 *
 * @param <S> the type of the sources
 */
final class PendingSources<S extends PendingSource> {
    /** No further source is stepped while this many are waiting for the disk. */
    private static final int MAX_CONCURRENT_READS = 32;

    private final SequencedSet<S> all = new LinkedHashSet<>(0);

    /** The sources that have changed since the last run. */
    private final ArrayDeque<S> changed = new ArrayDeque<>(0);

    /** The sources that {@linkplain PendingSource#needsStep need a step}. */
    private final SequencedSet<S> unfinished = new LinkedHashSet<>(0);

    Collection<S> all() {
        return all;
    }

    /** Adds a source if it has pending work, and has the next run look at it. */
    void add(S source) {
        if (!source.listed && source.waits()) {
            source.listed = true;
            all.add(source);
        }
        changed(source);
    }

    /** Has the next run look at a source, if it is listed. */
    void changed(S source) {
        if (source.listed && !source.changed) {
            source.changed = true;
            changed.add(source);
        }
    }

    void remove(S source) {
        source.listed = false;
        all.remove(source);
        unfinished.remove(source);
    }

    /** Returns true if a source that may be behind its feed passes a test. */
    boolean anyUnfinished(Predicate<S> test) {
        for (S each : unfinished) {
            if (test.test(each)) {
                return true;
            }
        }
        for (S each : changed) {
            if (each.listed && test.test(each)) {
                return true;
            }
        }
        return false;
    }

    /** Steps every source in turn, and returns true if another step should follow immediately. */
    boolean stepAll(Predicate<S> step) {
        boolean more = false;
        for (int i = all.size(); i > 0; i--) {
            S next = all.getFirst();
            remove(next); // Rotate the sources for fairness.
            more |= step.test(next);
            add(next);
        }
        sortChanged();
        return more;
    }

    /**
     * Lets sources search their logs and expire messages, without delivering any.
     *
     * @return true if another step should follow immediately
     */
    boolean stepUnfinished() {
        sortChanged();
        boolean more = false;
        int reads = 0;
        for (Iterator<S> it = unfinished.iterator();
                it.hasNext() && reads < MAX_CONCURRENT_READS; ) {
            S next = it.next();
            more |= next.step(false);
            if (next.needsStep()) {
                reads += next.isReading() ? 1 : 0;
            } else {
                it.remove();
                changed(next);
            }
        }
        sortChanged();
        return more;
    }

    /** Drops the changed sources that have no work left, and notes those that need a step. */
    private void sortChanged() {
        for (S next = changed.poll(); next != null; next = changed.poll()) {
            next.changed = false;
            if (!next.waits()) {
                remove(next);
            } else if (next.listed && next.needsStep()) {
                unfinished.add(next);
            }
        }
    }

    void clear() {
        all.clear();
        changed.clear();
        unfinished.clear();
    }
}
