// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import java.util.Map;
import java.util.Set;

/** A snapshot of metric values, by name. */
public record Readings(Map<String, Double> values) {
    public Set<String> names() {
        return values.keySet();
    }

    /** Returns a metric's value, or 0 if the metric does not exist or is not finite. */
    public double value(String name) {
        double value = values.getOrDefault(name, 0.0);
        return Double.isFinite(value) ? value : 0;
    }

    /** Returns {@code value(name)} truncated to a long. */
    public long count(String name) {
        return (long) value(name);
    }

    /** Returns a counter's increase per second since {@code before}, never negative. */
    public double rate(String name, Readings before, double seconds) {
        return Math.max(0, value(name) - before.value(name)) / seconds;
    }
}
