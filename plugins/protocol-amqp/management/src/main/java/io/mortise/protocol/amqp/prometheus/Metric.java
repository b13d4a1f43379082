// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import io.mortise.protocol.amqp.prometheus.Exposition.Type;

import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * A metric that has one value for each queue, channel or connection.
 *
 * @param name the name without its prefix
 * @param value returns the value for one object, or NaN if it is unknown
 */
record Metric<T>(String name, Type type, String help, ToDoubleFunction<T> value) {
    static <T> Metric<T> gauge(String name, String help, ToDoubleFunction<T> value) {
        return new Metric<>(name, Type.GAUGE, help, value);
    }

    static <T> Metric<T> counter(String name, String help, ToDoubleFunction<T> value) {
        return new Metric<>(name, Type.COUNTER, help, value);
    }

    /** Writes a sample for each object. */
    void each(Exposition out, String prefix, List<T> all, Function<T, List<String>> labels) {
        if (out.begin(prefix + name, type, help)) {
            for (T each : all) {
                double known = value.applyAsDouble(each);
                if (!Double.isNaN(known)) {
                    out.sample(prefix + name, labels.apply(each), known);
                }
            }
        }
    }

    /** Writes the sum over all objects as one sample. Timestamp metrics are skipped. */
    void sum(Exposition out, String prefix, List<T> all) {
        if (!name.endsWith("_timestamp") && out.begin(prefix + name, type, help)) {
            double sum = 0;
            for (T each : all) {
                double known = value.applyAsDouble(each);
                sum += Double.isNaN(known) ? 0 : known;
            }
            out.sample(prefix + name, List.of(), sum);
        }
    }
}
