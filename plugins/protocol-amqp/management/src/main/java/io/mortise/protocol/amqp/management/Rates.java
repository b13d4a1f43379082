// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Computes the rates of counters. Counters are sampled on request, at most every five seconds, and
 * a rate is computed from the last two samples. Thread-safe.
 */
final class Rates {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Clock clock;
    private final Map<Object, Sample> samples = new WeakHashMap<>();

    Rates(Clock clock) {
        this.clock = clock;
    }

    private static final class Sample {
        private final double[] rates;
        private long[] counts;
        private long atNanos;

        Sample(long[] counts, long atNanos) {
            this.rates = new double[counts.length];
            this.counts = counts;
            this.atNanos = atNanos;
        }

        void renew(long[] now, long nowNanos) {
            double seconds = (double) (nowNanos - atNanos) / TimeUnit.SECONDS.toNanos(1);
            for (int i = 0; i < rates.length; i++) {
                rates[i] = (now[i] - counts[i]) / seconds;
            }
            counts = now;
            atNanos = nowNanos;
        }
    }

    /**
     * Adds counts to a JSON object, each with its rate in RabbitMQ's {@code NAME_details}.
     *
     * @param whose the key of the samples; it must always be used with the same counts in the same
     *     order
     */
    Map<String, @Nullable Object> add(
            Object whose, Map<String, @Nullable Object> json, Map<String, Long> counts) {
        double[] rates = rates(whose, counts.values().stream().mapToLong(it -> it).toArray());
        int at = 0;
        for (Map.Entry<String, Long> count : counts.entrySet()) {
            json.put(count.getKey(), count.getValue());
            json.put(count.getKey() + "_details", ManagementJson.object("rate", rates[at++]));
        }
        return json;
    }

    private synchronized double[] rates(Object whose, long[] counts) {
        long now = clock.nanoTime();
        Sample sample = samples.computeIfAbsent(whose, _ -> new Sample(counts, now));
        if (now - sample.atNanos >= INTERVAL_NANOS) {
            sample.renew(counts, now);
        }
        return Arrays.copyOf(sample.rates, sample.rates.length);
    }
}
