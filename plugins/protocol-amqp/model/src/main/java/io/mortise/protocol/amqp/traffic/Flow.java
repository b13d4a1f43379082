// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.traffic;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counters of message events. Thread-safe. */
public final class Flow {
    private static final Step[] STEPS = Step.values();

    /** A shared instance whose counts are all zero. */
    public static final Flow NONE = new Flow();

    private final AtomicLongArray counts = new AtomicLongArray(STEPS.length);

    /** The message events that are counted. */
    public enum Step {
        /** A client published the message. */
        PUBLISHED,
        /** A client published the message on a channel in confirm mode. */
        PUBLISHED_TO_CONFIRM,
        CONFIRMED,
        /** The message was routed to a queue. */
        ROUTED,
        /** The message was unroutable and was dropped. */
        DROPPED,
        /** The message was unroutable and was returned to its publisher. */
        RETURNED,
        /** The message was delivered to a consumer with manual acknowledgement. */
        DELIVERED,
        /** The message was delivered to a consumer with automatic acknowledgement. */
        DELIVERED_SETTLED,
        /** The message was fetched by basic.get with manual acknowledgement. */
        TAKEN,
        /** The message was fetched by basic.get with automatic acknowledgement. */
        TAKEN_SETTLED,
        /** A basic.get found the queue empty. */
        FOUND_EMPTY,
        /** The message was redelivered. This is counted in addition to the delivery. */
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

    /** Returns the number of messages sent to clients, by delivery or basic.get. */
    public long handedOut() {
        return of(Step.DELIVERED)
                + of(Step.DELIVERED_SETTLED)
                + of(Step.TAKEN)
                + of(Step.TAKEN_SETTLED);
    }
}
