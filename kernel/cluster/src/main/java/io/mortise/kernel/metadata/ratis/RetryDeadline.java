// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import io.mortise.spi.runtime.Clock;

import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.util.TimeDuration;

import java.util.concurrent.TimeUnit;

/**
 * A retry policy that retries until a deadline instead of counting attempts, since a refused
 * connection fails immediately but an unreachable peer takes seconds. It supports one request at a
 * time.
 */
final class RetryDeadline implements RetryPolicy {
    private static final TimeDuration PAUSE = TimeDuration.valueOf(100, TimeUnit.MILLISECONDS);

    private final Clock clock;
    private volatile long untilNanos;

    RetryDeadline(Clock clock) {
        this.clock = clock;
        this.untilNanos = clock.nanoTime();
    }

    /**
     * Sets the deadline for the next request. An attempt in progress at the deadline may finish.
     */
    void begin(long millis) {
        untilNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public Action handleAttemptFailure(Event event) {
        return untilNanos - clock.nanoTime() > 0 ? () -> PAUSE : NO_RETRY_ACTION;
    }
}
