// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * All metrics of the broker. Any thread. Two versions of a plugin may have the same meter for a
 * while, so a meter goes with its last owner.
 */
public final class BrokerMetrics implements AutoCloseable {
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Key, Shared> shared = new HashMap<>();

    /** What counters had counted when their last owner ended, by name. */
    private final Map<String, Double> retired = new HashMap<>();

    private final MeteredScope kernel = new MeteredScope(this);

    /** Name and labels of a meter. */
    record Key(String name, Tags labels) {}

    /** A meter and how many have it. */
    private static final class Shared {
        private final LongAdder sum = new LongAdder();

        /** Where its owners have its value read, the newest last; none if it is counted here. */
        private final Deque<DoubleSupplier> sources = new ConcurrentLinkedDeque<>();

        private final Meter meter;
        private int owners;

        Shared(Function<Shared, Meter> make) {
            meter = make.apply(this);
        }

        double value() {
            DoubleSupplier newest = sources.peekLast();
            return newest == null ? (double) sum.sum() : newest.getAsDouble();
        }
    }

    /** For the kernel's own parts. */
    public MeteredScope kernel() {
        return kernel;
    }

    /** For one run of a plugin: closing it takes its metrics back. */
    public MeteredScope scope() {
        return new MeteredScope(this);
    }

    /** Everything, in Prometheus' text format 0.0.4. */
    public String text() {
        return registry.scrape();
    }

    /**
     * Reads the counters and gauges of the wanted names and no others, each summed over its labels.
     * Counters include what stopped plugins had counted, so they never fall.
     */
    Readings read(Predicate<String> wanted) {
        Map<String, Double> values = new HashMap<>();
        List<Map.Entry<String, DoubleSupplier>> later = new ArrayList<>();
        synchronized (this) {
            values.putAll(retired);
            values.keySet().removeIf(wanted.negate());
            shared.forEach(
                    (key, held) -> {
                        if (!wanted.test(key.name())) {
                            return;
                        }
                        if (held.sources.isEmpty()) {
                            values.merge(key.name(), held.value(), Double::sum);
                        } else {
                            later.add(Map.entry(key.name(), held.sources.getLast()));
                        }
                    });
        }
        // Not under the lock: a source may take one whose holder registers a meter.
        later.forEach(it -> values.merge(it.getKey(), read(it.getValue()), Double::sum));
        return new Readings(values);
    }

    /** As in a scrape, which also logs the failure: one plugin's gauge spoils no other figure. */
    private static double read(DoubleSupplier source) {
        try {
            return source.getAsDouble();
        } catch (RuntimeException failed) {
            return Double.NaN;
        }
    }

    @Override
    public void close() {
        registry.close();
    }

    synchronized LongAdder counter(Key key, String help) {
        return own(key, held -> registerCounter(key, help, held)).sum;
    }

    /** A counter that somebody else keeps. */
    synchronized void counter(Key key, String help, DoubleSupplier value) {
        own(key, held -> registerCounter(key, help, held)).sources.add(value);
    }

    private Meter registerCounter(Key key, String help, Shared held) {
        return FunctionCounter.builder(key.name(), held, Shared::value)
                .description(help)
                .tags(key.labels())
                .register(registry);
    }

    synchronized Timer timer(Key key, String help) {
        var builder = Timer.builder(key.name()).description(help).tags(key.labels());
        return (Timer) own(key, _ -> builder.register(registry)).meter;
    }

    /** Of several owners, the newest one's value is shown. */
    synchronized void gauge(Key key, String help, DoubleSupplier value) {
        own(key, held -> registerGauge(key, help, held)).sources.add(value);
    }

    private Meter registerGauge(Key key, String help, Shared held) {
        return Gauge.builder(key.name(), held, Shared::value)
                .description(help)
                .tags(key.labels())
                .register(registry);
    }

    /** Ends one owner's hold; {@code source} is null for meters that are counted here. */
    synchronized void release(Key key, @Nullable DoubleSupplier source) {
        Shared held = shared.get(key);
        if (held == null) {
            return;
        }
        if (--held.owners == 0) {
            shared.remove(key);
            registry.remove(held.meter);
            if (held.meter instanceof FunctionCounter) {
                retired.merge(key.name(), (double) held.sum.sum(), Double::sum);
            }
        }
        if (source != null) {
            held.sources.remove(source);
        }
    }

    private Shared own(Key key, Function<Shared, Meter> make) {
        Shared held = shared.computeIfAbsent(key, absent -> new Shared(make));
        held.owners++;
        return held;
    }
}
