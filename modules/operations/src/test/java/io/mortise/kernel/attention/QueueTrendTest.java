// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.queue.NamedQueue.Estimates;
import io.mortise.kernel.traffic.Volume;

import org.junit.jupiter.api.Test;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

final class QueueTrendTest {
    private final QueueTrend trend = new QueueTrend(new Estimates(1, 0, 0), 0);
    private long now;
    private long ready = 1;
    private int repeated;

    private void sample(long in, long out, long inFlight) {
        now += TimeUnit.SECONDS.toNanos(5);
        ready += in - out;
        trend.add(new Estimates(ready, inFlight, repeated), new Volume(in, 0, out, 0), now);
    }

    private void samples(int count, long in, long out, long inFlight) {
        for (int i = 0; i < count; i++) {
            sample(in, out, inFlight);
        }
    }

    @Test
    void growthIsFoundAfter45SecondsAndLastsUntilTheQueueShrinks() {
        samples(8, 10, 5, 1);
        assertThat(trend.growingNanos(now)).isNegative();
        sample(10, 5, 1);
        assertThat(trend.growingNanos(now)).isEqualTo(now);
        samples(6, 0, 0, 0);
        assertThat(trend.growingNanos(now)).isEqualTo(now);
        samples(3, 10, 5, 1);
        samples(3, 0, 1, 1);
        assertThat(trend.growingNanos(now)).isNegative();
    }

    @Test
    void growthEnds45SecondsAfterAPeriodWhoseArrivalsHidADiscard() {
        samples(11, 100, 0, 0);
        ready -= 50;
        samples(7, 0, 0, 0);
        assertThat(trend.growingNanos(now)).isPositive();
        samples(3, 0, 0, 0);
        assertThat(trend.growingNanos(now)).isNegative();
    }

    @Test
    void aBusyQueueWhoseBacklogVariesNeverGrows() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 10_000; i++) {
            sample(5_000, 5_000 + ready - random.nextLong(1, 1_000), 100);
            assertThat(trend.growingNanos(now)).isNegative();
            assertThat(trend.stuckNanos(now)).isNegative();
        }
    }

    @Test
    void onlyHeldMessagesMakeAQueueStuck() {
        samples(20, 0, 0, 0);
        assertThat(trend.stuckNanos(now)).isNegative();
        samples(9, 0, 0, 1);
        assertThat(trend.stuckNanos(now)).isPositive();
        sample(1, 1, 1);
        assertThat(trend.stuckNanos(now)).isNegative();
    }

    @Test
    void oneBurstOfReturnsIsNoIncident() {
        repeated += 15;
        samples(10, 0, 0, 0);
        repeated++;
        sample(0, 0, 0);
        assertThat(trend.returningNanos(now)).isNegative();
        repeated++;
        sample(0, 0, 0);
        assertThat(trend.returningNanos(now)).isPositive();
        samples(7, 0, 0, 0);
        assertThat(trend.returningNanos(now)).isNegative();
    }
}
