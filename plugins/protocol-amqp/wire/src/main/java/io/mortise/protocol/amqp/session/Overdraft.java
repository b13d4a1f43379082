// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The right to use more memory than the broker's pool has left. Connections that hold memory and
 * need more before they can release any would otherwise wait for each other forever. One of them at
 * a time gets this right, so it can always finish. Any thread.
 */
final class Overdraft {
    private static final long MIN_LIMIT_BYTES = 80L << 20;

    private final long limitBytes;
    private final SequencedSet<Borrower> waiting = new LinkedHashSet<>();
    private @Nullable Borrower holder;

    /** A connection that needs the overdraft. */
    interface Borrower {
        /** Called on any thread when it has got the right after a wait. Must not block. */
        void overdraftGranted();
    }

    /** Allows a quarter of the heap's size, and at least a whole transaction. */
    Overdraft() {
        this(Math.max(MIN_LIMIT_BYTES, Runtime.getRuntime().maxMemory() / 4));
    }

    Overdraft(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    long limitBytes() {
        return limitBytes;
    }

    /** Returns true if the borrower has the right now; otherwise it waits for its turn. */
    synchronized boolean acquire(Borrower borrower) {
        if (holder == null) {
            holder = borrower;
        } else if (!holder.equals(borrower)) {
            waiting.add(borrower);
        }
        return holder.equals(borrower);
    }

    /** Releases the overdraft, or stops waiting for it. */
    void release(Borrower borrower) {
        Borrower next = null;
        synchronized (this) {
            waiting.remove(borrower);
            if (borrower.equals(holder)) {
                next = waiting.isEmpty() ? null : waiting.removeFirst();
                holder = next;
            }
        }
        if (next != null) {
            next.overdraftGranted();
        }
    }
}
