// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits the connections that a node is opening to the active node at a time. That node does all
 * handshakes on one thread, so more would only time out and be repeated. Thread-safe.
 */
final class AttemptSlots {
    /** An attempt that needs a slot. */
    interface Waiter {
        /** Takes a slot without blocking, or returns false if it is no longer needed. */
        boolean granted();
    }

    // Guarded by this.
    private final SequencedSet<Waiter> waiting = new LinkedHashSet<>();
    private int free;

    AttemptSlots(int count) {
        this.free = count;
    }

    /** Grants a slot at once, or after those of all earlier waiters. */
    void request(Waiter waiter) {
        synchronized (this) {
            if (free == 0) {
                waiting.add(waiter);
                return;
            }
            free--;
        }
        if (!waiter.granted()) {
            release();
        }
    }

    synchronized void cancel(Waiter waiter) {
        waiting.remove(waiter);
    }

    void release() {
        Waiter next = passOn();
        while (next != null && !next.granted()) {
            next = passOn();
        }
    }

    private synchronized @Nullable Waiter passOn() {
        if (waiting.isEmpty()) {
            free++;
            return null;
        }
        return waiting.removeFirst();
    }
}
