// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing;

import io.mortise.spi.runtime.Clock;

import java.util.concurrent.atomic.AtomicLong;

/** The system's clock, whose wall time a test can move. */
public final class ShiftedClock implements Clock {
    private final AtomicLong offsetMillis = new AtomicLong();

    @Override
    public long wallMillis() {
        return System.currentTimeMillis() + offsetMillis.get();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** Moves the wall time forward or backward. */
    public void shiftMillis(long millis) {
        offsetMillis.addAndGet(millis);
    }
}
