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
 * The registry of all broker metrics. Thread-safe. Two versions of a plugin may share a meter
 * during an upgrade, so a meter is removed only when its last owner releases it.
 */
public final class BrokerMetrics implements AutoCloseable {
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Key, Shared> shared = new HashMap<>();

    /** The final values of counters whose last owner has released them, summed by name. */
    private final Map<String, Double> retired = new HashMap<>();

    private final MeteredScope kernel = new MeteredScope(this);

    /** Name and labels of a meter. */
    record Key(String name, Tags labels) {}

    /** A meter and its reference count. */
    private static final class Shared {
        private final LongAdder sum = new LongAdder();

        /** The owners' value suppliers, newest last. Empty if the value is kept in {@code sum}. */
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

        /** Returns a counter's value, or NaN instead of one that would fail the whole scrape. */
        double count() {
            double count = read(this::value);
            return count < 0 ? Double.NaN : count;
        }
    }

    /** Returns the scope for the kernel's own metrics. */
    public MeteredScope kernel() {
        return kernel;
    }

    /** Creates a scope, for example for one run of a plugin. Closing it releases its metrics. */
    public MeteredScope scope() {
        return new MeteredScope(this);
    }

    /** Returns all metrics in the Prometheus text format 0.0.4. */
    public String text() {
        return registry.scrape();
    }

    /**
     * Reads the counters and gauges whose names match, each summed over its labels. Counters
     * include the final values of stopped plugins, so they never decrease.
     */
    public Readings read(Predicate<String> wanted) {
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
        // Read outside the lock: a supplier may wait for a thread that is registering a meter.
        later.forEach(it -> values.merge(it.getKey(), read(it.getValue()), Double::sum));
        return new Readings(values);
    }

    /**
     * Returns the supplier's value, or NaN if it throws, so that one plugin's gauge cannot affect
     * other values. A scrape does the same and also logs the failure.
     */
    private static double read(DoubleSupplier source) {
        try {
            return source.getAsDouble();
        } catch (RuntimeException | LinkageError failed) {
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

    /** Registers a counter whose value is read from a supplier. */
    synchronized void counter(Key key, String help, DoubleSupplier value) {
        own(key, held -> registerCounter(key, help, held)).sources.add(value);
    }

    private Meter registerCounter(Key key, String help, Shared held) {
        return FunctionCounter.builder(key.name(), held, Shared::count)
                .description(help)
                .tags(key.labels())
                .register(registry);
    }

    synchronized Timer timer(Key key, String help) {
        var builder = Timer.builder(key.name()).description(help).tags(key.labels());
        return (Timer) own(key, _ -> builder.register(registry)).meter;
    }

    /** Registers a gauge. If it has several owners, the newest owner's value is reported. */
    synchronized void gauge(Key key, String help, DoubleSupplier value) {
        own(key, held -> registerGauge(key, help, held)).sources.add(value);
    }

    private Meter registerGauge(Key key, String help, Shared held) {
        return Gauge.builder(key.name(), held, Shared::value)
                .description(help)
                .tags(key.labels())
                .register(registry);
    }

    /** Releases one owner's reference. {@code source} is null for a meter without a supplier. */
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
