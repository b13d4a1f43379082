// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** One connection's use of {@link AttemptSlots}, for one attempt at a time. Thread-safe. */
final class SlotClaim implements AttemptSlots.Waiter {
    private final AttemptSlots slots;
    private final Executor loop;
    private final Runnable attempt;
    private final AtomicBoolean held = new AtomicBoolean();

    /**
     * Creates a claim without requesting a slot.
     *
     * @param attempt runs on {@code loop} for each granted slot, which it must {@link #release}
     */
    SlotClaim(AttemptSlots slots, Executor loop, Runnable attempt) {
        this.slots = slots;
        this.loop = loop;
        this.attempt = attempt;
    }

    void request() {
        slots.request(this);
    }

    @Override
    public boolean granted() {
        held.set(true);
        try {
            loop.execute(attempt);
            return true;
        } catch (RejectedExecutionException loopEnded) {
            return !held.getAndSet(false);
        }
    }

    /** Stops waiting for a slot. One that has been granted must still be released. */
    void cancel() {
        slots.cancel(this);
    }

    /** Releases the slot, if one is held. */
    void release() {
        if (held.getAndSet(false)) {
            slots.release();
        }
    }
}
