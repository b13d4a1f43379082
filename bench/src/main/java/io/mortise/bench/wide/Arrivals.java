// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Counts the messages that a client's own threads receive. */
final class Arrivals {
    private final Semaphore messages = new Semaphore(0);

    void add(int count) {
        messages.release(count);
    }

    /** Waits for further messages, and returns their number. */
    int await(int count) throws InterruptedException {
        if (!messages.tryAcquire(count, 1, TimeUnit.MINUTES)) {
            throw new IllegalStateException(
                    messages.availablePermits() + " of " + count + " messages have arrived");
        }
        return count;
    }
}
