// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.function.DoubleSupplier;

class BrokerMetricsTest {
    @Test
    void invalidValuesDoNotFailTheScrape() {
        DoubleSupplier failing =
                () -> {
                    throw new IllegalStateException("closed");
                };
        try (var metrics = new BrokerMetrics()) {
            MeteredScope scope = metrics.kernel();
            scope.counter("good_total", "help").add(2);
            scope.counter("negative_total", "help").add(-3);
            scope.counter("failing_total", "help", failing);
            scope.gauge("broken", "help", failing);
            scope.gauge("infinite", "help", () -> Double.NEGATIVE_INFINITY);
            scope.timer("backwards", "help").record(-1);

            assertThat(metrics.text())
                    .contains(
                            "good_total 2",
                            "negative_total NaN",
                            "failing_total NaN",
                            "broken NaN",
                            "infinite -Inf");
        }
    }
}
