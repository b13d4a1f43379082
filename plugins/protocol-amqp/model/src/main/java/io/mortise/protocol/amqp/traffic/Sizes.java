// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.traffic;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** How large published messages are, by upper bounds. Any thread. */
public final class Sizes {
    /** Largest payload of each class but the last, which has no bound; those of RabbitMQ. */
    private static final int[] BOUNDS = {
        100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 50_000_000, 100_000_000
    };

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.length + 1);
    private final AtomicLong bytes = new AtomicLong();

    /** Which class a payload is in. */
    public static int classOf(int payloadBytes) {
        int at = 0;
        while (at < BOUNDS.length && payloadBytes > BOUNDS[at]) {
            at++;
        }
        return at;
    }

    public static int classes() {
        return BOUNDS.length + 1;
    }

    /** The bound of a class; {@link Double#POSITIVE_INFINITY} of the last. */
    public static double bound(int sizeClass) {
        return sizeClass == BOUNDS.length ? Double.POSITIVE_INFINITY : BOUNDS[sizeClass];
    }

    /** Adds messages of one class. */
    public void add(int sizeClass, long messages) {
        counts.getAndAdd(sizeClass, messages);
    }

    /** Adds the bytes of messages that were added. */
    public void addBytes(long payloads) {
        bytes.getAndAdd(payloads);
    }

    public long of(int sizeClass) {
        return counts.get(sizeClass);
    }

    public long bytes() {
        return bytes.get();
    }
}
