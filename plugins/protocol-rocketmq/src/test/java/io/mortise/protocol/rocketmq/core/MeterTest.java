// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.runtime.Clock;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class MeterTest implements Clock {
    private long nanos;
    private final Meter meter = new Meter(this);

    @Override
    public long wallMillis() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    private void run(Duration time, int perSecond) {
        for (long second = 0; second < time.toSeconds(); second += 10) {
            nanos += Duration.ofSeconds(10).toNanos();
            meter.add(10 * perSecond, 0);
            meter.sample();
        }
    }

    @Test
    void eachWindowForgetsWhatIsOlder() {
        run(Duration.ofDays(2), 100);
        run(Duration.ofDays(2), 1);
        assertThat(meter.over(Meter.DAY).messageRate()).isEqualTo(1);
        assertThat(meter.over(Meter.DAY).messages()).isBetween(72_000L, 101_000L);
        run(Duration.ofMinutes(2), 7);
        assertThat(meter.over(Meter.MINUTE).messageRate()).isEqualTo(7);
        assertThat(meter.over(Meter.HOUR).messageRate()).isBetween(1.1, 1.3);
    }
}
