// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

class SysFiguresTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final Map<String, String> told = new HashMap<>();

    @Test
    void onlyWhatChangesIsToldAgain() {
        SysFigures.start(metrics, clock, scheduler, 10, "1.2.3", told::put);
        assertThat(told)
                .containsEntry("version", "mortise version 1.2.3")
                .containsEntry("load/sockets/5min", "0.00");
        told.clear();

        scheduler.advanceNanos(SECONDS.toNanos(10));
        assertThat(told).isEqualTo(Map.of("uptime", "10 seconds"));
    }

    /** After one span at a steady rate, an average has come 1 - 1/e of the way. */
    @Test
    void loadsArePerMinuteAndMoveOverTheirSpan() {
        var publishes = metrics.scope().counter("mortise_mqtt_publishes_total", "In");
        SysFigures.start(metrics, clock, scheduler, 10, "1", told::put);
        for (int i = 0; i < 6; i++) {
            publishes.add(100);
            scheduler.advanceNanos(SECONDS.toNanos(10));
        }

        assertThat(told)
                .containsEntry("publish/messages/received", "600")
                .containsEntry("load/publish/received/1min", "379.27")
                .containsEntry("load/publish/received/5min", "108.76");
        scheduler.advanceNanos(SECONDS.toNanos(3_600));
        assertThat(told).containsEntry("load/publish/received/1min", "0.00");
    }

    @Test
    void anIntervalOfZeroTellsNothing() {
        SysFigures.start(metrics, clock, scheduler, 0, "1", told::put);

        assertThat(told).isEmpty();
        assertThat(scheduler.waiting()).isZero();
    }
}
