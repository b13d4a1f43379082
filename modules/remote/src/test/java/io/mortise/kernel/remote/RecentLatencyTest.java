// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class RecentLatencyTest {
    private final FakeClock clock = new FakeClock();
    private final RecentLatency latency = new RecentLatency(clock);

    private long after(long... durations) {
        for (long nanos : durations) {
            long startNanos = clock.nanoTime();
            clock.advanceNanos(nanos);
            latency.record(startNanos);
        }
        return latency.nanos();
    }

    @Test
    void followsTheThirdChangedDuration() {
        assertThat(after(900, 10)).isZero();
        assertThat(after(10, 10, 10)).isEqualTo(10);
        assertThat(after(500, 500)).isEqualTo(10);
        assertThat(after(500)).isEqualTo(500);
    }

    @Test
    void forgetsOldDurations() {
        after(500, 500, 500);
        clock.advanceNanos(TimeUnit.MINUTES.toNanos(2));

        assertThat(latency.nanos()).isZero();
        assertThat(after(10, 10, 10)).isEqualTo(10);
    }
}
