// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for an asynchronous result by polling a condition until a deadline. */
public final class Await {
    private static final long SECONDS = 60;
    private static final Duration PAUSE = Duration.ofMillis(5);

    private Await() {}

    /**
     * Blocks until the condition is true.
     *
     * @param what a description of the condition, used in the failure message
     * @throws AssertionError if the condition is still false after one minute
     */
    public static void until(String what, BooleanSupplier condition) {
        until(what, PAUSE, condition);
    }

    /** Like the other overload, with a pause between the checks of an expensive condition. */
    public static void until(String what, Duration pause, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("timed out after " + SECONDS + " s waiting for: " + what);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }
}
