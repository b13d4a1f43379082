// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.traffic;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts of what happens to messages. Any thread. */
public final class Flow {
    private static final Step[] STEPS = Step.values();

    /** Of what nothing went through. */
    public static final Flow NONE = new Flow();

    private final AtomicLongArray counts = new AtomicLongArray(STEPS.length);

    /** What can happen to a message. */
    public enum Step {
        /** A client published it. */
        PUBLISHED,
        /** The same on a channel with confirms. */
        PUBLISHED_TO_CONFIRM,
        CONFIRMED,
        /** A queue was there for it. */
        ROUTED,
        /** No queue was there for it, and nobody wanted to know. */
        DROPPED,
        /** No queue was there for it: it went back to its publisher. */
        RETURNED,
        /** A consumer got it that acknowledges. */
        DELIVERED,
        /** A consumer got it that does not. */
        DELIVERED_SETTLED,
        /** basic.get took it, to acknowledge it. */
        TAKEN,
        /** basic.get took it for good. */
        TAKEN_SETTLED,
        /** basic.get found none. */
        FOUND_EMPTY,
        /** It was with somebody before; counted besides. */
        REDELIVERED,
        ACKNOWLEDGED
    }

    public void add(Step step, long messages) {
        if (messages != 0) {
            counts.getAndAdd(step.ordinal(), messages);
        }
    }

    public long of(Step step) {
        return counts.get(step.ordinal());
    }

    /** Messages that clients got in any way. */
    public long handedOut() {
        return of(Step.DELIVERED)
                + of(Step.DELIVERED_SETTLED)
                + of(Step.TAKEN)
                + of(Step.TAKEN_SETTLED);
    }
}
