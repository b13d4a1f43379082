// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Registers gauges only from {@link #show} on. A sum over the nodes of a cluster would otherwise
 * count each session and retained message once for each member. Thread-safe.
 */
final class DeferredGauges implements Metrics {
    private final Metrics target;

    /** Null once the gauges are shown. Guarded by this. */
    private @Nullable List<Gauge> hidden = new ArrayList<>();

    private final class Gauge implements Registration {
        private final Supplier<Registration> register;
        private @Nullable Registration shown;

        Gauge(Supplier<Registration> register) {
            this.register = register;
        }

        @Override
        public void close() {
            synchronized (DeferredGauges.this) {
                if (hidden != null) {
                    hidden.remove(this);
                } else if (shown != null) {
                    shown.close();
                }
            }
        }
    }

    DeferredGauges(Metrics target) {
        this.target = target;
    }

    synchronized void show() {
        if (hidden != null) {
            hidden.forEach(gauge -> gauge.shown = gauge.register.get());
            hidden = null;
        }
    }

    @Override
    public synchronized Registration gauge(
            String name, String help, DoubleSupplier value, String... labels) {
        if (hidden == null) {
            return target.gauge(name, help, value, labels);
        }
        var gauge = new Gauge(() -> target.gauge(name, help, value, labels));
        hidden.add(gauge);
        return gauge;
    }

    @Override
    public Counter counter(String name, String help, String... labels) {
        return target.counter(name, help, labels);
    }

    @Override
    public Timer timer(String name, String help, String... labels) {
        return target.timer(name, help, labels);
    }
}
