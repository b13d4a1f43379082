// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.mortise.kernel.load.Sample.Traffic;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.junit.jupiter.api.Test;

class StatisticsTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final Statistics statistics = new Statistics(metrics, clock, scheduler);

    private Sample nextSample() {
        scheduler.advanceNanos(SECONDS.toNanos(5));
        return statistics.since(0, 5).samples().getFirst();
    }

    private static void publish(Metrics plugin, long messages) {
        plugin.counter("mortise_my_lines_publishes_total", "In").add(messages);
    }

    @Test
    void aProtocolAppearsByTheNamesOfItsMetrics() {
        MeteredScope plugin = metrics.scope();
        publish(plugin, 10);
        plugin.counter("mortise_my_lines_deliveries_total", "Out", "kind", "a").add(15);
        plugin.counter("mortise_my_lines_deliveries_total", "Out", "kind", "b").add(5);
        plugin.counter("mortise_my_lines_received_bytes_total", "In").add(500);
        plugin.gauge("mortise_my_lines_connections", "Open", () -> 3);
        plugin.gauge("mortise_listener_connections", "No protocol", () -> 3);
        plugin.counter("mortise_publishes_total", "No name").add(1);

        assertThat(nextSample().protocols())
                .hasSize(1)
                .containsEntry("my_lines", new Traffic(3, 2, 4, 100, 0));
        assertThat(nextSample().protocols()).containsEntry("my_lines", new Traffic(3, 0, 0, 0, 0));
    }

    @Test
    void aPluginThatRestartsLosesNoCount() {
        MeteredScope first = metrics.scope();
        publish(first, 1_000);
        nextSample();
        publish(first, 20);
        first.close();
        MeteredScope second = metrics.scope();
        publish(second, 30);

        assertThat(nextSample().protocols()).containsEntry("my_lines", new Traffic(0, 10, 0, 0, 0));
        second.close();
        assertThat(nextSample().protocols()).containsEntry("my_lines", new Traffic(0, 0, 0, 0, 0));
        assertThat(metrics.text()).doesNotContain("my_lines");
    }

    @Test
    void anUpgradeThatFailsLeavesTheGaugesOfTheRunningVersion() {
        MeteredScope running = metrics.scope();
        publish(running, 5);
        running.gauge("mortise_my_lines_connections", "Open", () -> 7);
        MeteredScope failing = metrics.scope();
        publish(failing, 5);
        failing.gauge("mortise_my_lines_connections", "Open", () -> 0);
        assertThat(metrics.text()).contains("mortise_my_lines_connections 0.0");
        failing.close();

        assertThat(nextSample().protocols()).containsEntry("my_lines", new Traffic(7, 2, 0, 0, 0));
    }

    @Test
    void aFaultyGaugeSpoilsNoOtherFigure() {
        MeteredScope plugin = metrics.scope();
        publish(plugin, 5);
        plugin.gauge(
                "mortise_my_lines_connections",
                "Open",
                () -> {
                    throw new IllegalStateException("closed");
                });
        plugin.gauge("mortise_my_lines_sent_bytes_total", "Out", () -> Double.NaN);

        assertThat(nextSample().protocols()).containsEntry("my_lines", new Traffic(0, 1, 0, 0, 0));
    }

    @Test
    void ratesDoNotFollowAClockThatIsSet() {
        publish(metrics.scope(), 50);
        clock.jumpWallMillis(-3_600_000);

        assertThat(nextSample().protocols()).containsEntry("my_lines", new Traffic(0, 10, 0, 0, 0));
    }

    @Test
    void anHourIsKeptAndEachSampleComesOnce() {
        Statistics.Excerpt first = statistics.since(0, 3_600);
        assertThat(first.samples()).hasSize(1);
        assertThat(statistics.since(first.next(), 3_600).samples()).isEmpty();
        scheduler.advanceNanos(SECONDS.toNanos(10));
        long began = first.samples().getFirst().time();
        assertThat(statistics.since(first.next(), 3_600).samples())
                .extracting(Sample::time)
                .containsExactly(began + 5_000, began + 10_000);

        scheduler.advanceNanos(SECONDS.toNanos(7_200));
        assertThat(statistics.since(first.next(), 3_600).samples()).hasSize(720);
        assertThat(statistics.since(0, 300).samples())
                .hasSize(60)
                .last()
                .extracting(Sample::time)
                .isEqualTo(clock.wallMillis());
        assertThat(statistics.since(Long.MAX_VALUE, 3_600).samples()).hasSize(720);
    }

    @Test
    void whoAsksOnAfterARestartGetsAllOfTheNewRun() {
        scheduler.advanceNanos(SECONDS.toNanos(10));
        long next = statistics.since(0, 3_600).next();
        statistics.close();
        try (var restarted = new Statistics(metrics, clock, scheduler)) {
            scheduler.advanceNanos(SECONDS.toNanos(60));
            assertThat(restarted.since(next, 3_600).samples()).hasSize(13);
        }
        assertThat(scheduler.runReady()).isZero();
    }
}
