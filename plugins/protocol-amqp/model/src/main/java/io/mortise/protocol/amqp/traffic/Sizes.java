// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.traffic;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of the payload sizes of published messages. Thread-safe. */
public final class Sizes {
    /**
     * The inclusive upper bounds of the buckets in bytes, as in RabbitMQ. The last bucket has none.
     */
    private static final int[] BOUNDS = {
        100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 50_000_000, 100_000_000
    };

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.length + 1);
    private final AtomicLong bytes = new AtomicLong();

    /** Returns the bucket of a payload size. */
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

    /**
     * Returns the upper bound of a bucket, or {@link Double#POSITIVE_INFINITY} for the last one.
     */
    public static double bound(int sizeClass) {
        return sizeClass == BOUNDS.length ? Double.POSITIVE_INFINITY : BOUNDS[sizeClass];
    }

    /** Adds messages to a bucket. */
    public void add(int sizeClass, long messages) {
        counts.getAndAdd(sizeClass, messages);
    }

    /** Adds to the total of payload bytes. */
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
