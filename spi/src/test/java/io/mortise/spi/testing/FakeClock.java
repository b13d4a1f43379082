// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.atomic.AtomicLong;

/** A clock that advances only when a test moves it. */
public final class FakeClock implements Clock {
    private final AtomicLong wallMillis = new AtomicLong(1_800_000_000_000L);
    private final AtomicLong nanoTime = new AtomicLong(1_000_000_000L);

    @Override
    public long wallMillis() {
        return wallMillis.get();
    }

    @Override
    public long nanoTime() {
        return nanoTime.get();
    }

    /** Advances both the monotonic clock and the wall clock. */
    public void advanceNanos(long nanos) {
        nanoTime.addAndGet(nanos);
        wallMillis.addAndGet(nanos / 1_000_000);
    }

    /** Moves only the wall clock, forward or backward. */
    public void jumpWallMillis(long millis) {
        wallMillis.addAndGet(millis);
    }
}
