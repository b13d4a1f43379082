// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.spi.runtime.Clock;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the reads of this node from the object store, or from one journal group. Thread-safe. */
final class PlaceLimits {
    static final int MAX_REQUESTS = 32;

    /**
     * Well below the reads that an event loop or a broker node's lane has in flight for all groups,
     * so that one group cannot occupy those.
     */
    private static final int MAX_READERS = 8;

    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    final Semaphore requests = new Semaphore(MAX_REQUESTS, true);

    private final Semaphore readers = new Semaphore(MAX_READERS, true);
    private final int place;
    private final Clock clock;
    private volatile long progressNanos;

    PlaceLimits(int place, Clock clock) {
        this.place = place;
        this.clock = clock;
        this.progressNanos = clock.nanoTime();
    }

    /**
     * Waits for a reader's turn, which {@link #leave} ends.
     *
     * @throws IOException if all turns are taken, and none has ended for a second
     */
    void enter() throws IOException {
        try {
            for (long waitNanos = 0; !readers.tryAcquire(waitNanos, TimeUnit.NANOSECONDS); ) {
                waitNanos = progressNanos + STALL_NANOS - clock.nanoTime();
                if (waitNanos <= 0) {
                    throw new IOException(
                            "journal group %d cannot be read (%d reads are waiting for it)"
                                    .formatted(place, MAX_READERS));
                }
            }
            progressNanos = clock.nanoTime();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    void leave() {
        progressNanos = clock.nanoTime();
        readers.release();
    }
}
