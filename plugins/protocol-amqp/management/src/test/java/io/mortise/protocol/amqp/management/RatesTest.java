// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.TimeUnit;

class RatesTest {
    private final FakeClock clock = new FakeClock();
    private final Rates rates = new Rates(clock);

    private Map<String, @Nullable Object> ask(Object whose, long count) {
        return rates.add(whose, ManagementJson.object(), Map.of("publish", count));
    }

    private static Map<String, @Nullable Object> told(long count, double rate) {
        return ManagementJson.object(
                "publish", count, "publish_details", ManagementJson.object("rate", rate));
    }

    @Test
    void aRateIsThatBetweenTheLastTwoSamples() {
        assertThat(ask("a", 100)).isEqualTo(told(100, 0));
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        assertThat(ask("a", 150)).isEqualTo(told(150, 0)); // too soon to say
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(9));
        assertThat(ask("a", 200)).isEqualTo(told(200, 10));
        assertThat(ask("b", 500)).isEqualTo(told(500, 0));
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(5));
        assertThat(ask("a", 200)).isEqualTo(told(200, 0));
    }
}
