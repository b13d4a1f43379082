// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.plugin;

import io.mortise.spi.Registration;

import org.osgi.annotation.versioning.ProviderType;

import java.util.function.DoubleSupplier;

/**
 * Registers a plugin's counters, gauges and timers.
 *
 * <p>Metrics are named {@code mortise_<part>_<thing>_<unit>[_total]} and use base units. A label
 * must have few distinct values, so never use a client or topic name. All metrics of a plugin are
 * removed when it stops. Methods may be called from any thread.
 */
@ProviderType
public interface Metrics {
    /**
     * Returns the counter with the given name and labels, creating it if necessary.
     *
     * @param labels alternating label names and values
     */
    Counter counter(String name, String help, String... labels);

    /**
     * Registers a gauge, whose value is read from the supplier whenever the metrics are collected.
     */
    Registration gauge(String name, String help, DoubleSupplier value, String... labels);

    /** Returns a timer, which records a distribution of durations. */
    Timer timer(String name, String help, String... labels);

    /** A value that only increases. It is thread-safe and cheap to update under contention. */
    @ProviderType
    interface Counter {
        void add(long amount);

        long value();
    }

    /** Records durations. It is thread-safe. */
    @ProviderType
    interface Timer {
        void record(long nanos);
    }
}
