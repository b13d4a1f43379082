// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import java.util.Map;
import java.util.Set;

/** Values of some metrics at one moment, by name. */
record Readings(Map<String, Double> values) {
    Set<String> names() {
        return values.keySet();
    }

    /** 0 if there is no such metric, or it has no number to give. */
    double value(String name) {
        double value = values.getOrDefault(name, 0.0);
        return Double.isFinite(value) ? value : 0;
    }

    /** The same for what is counted in whole numbers. */
    long count(String name) {
        return (long) value(name);
    }

    /** How much a counter has grown each second since {@code before}; never negative. */
    double rate(String name, Readings before, double seconds) {
        return Math.max(0, value(name) - before.value(name)) / seconds;
    }
}
