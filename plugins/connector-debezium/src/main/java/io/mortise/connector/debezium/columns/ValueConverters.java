// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import io.debezium.relational.ValueConverterProvider;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A registry of Debezium's own converters in the running PostgreSQL tasks. {@link PostgresColumns}
 * delegates to them, but Debezium creates it by reflection and configures it with strings only.
 */
public final class ValueConverters implements AutoCloseable {
    private static final String KEY = "converters";
    private static final Map<String, Supplier<ValueConverterProvider>> REGISTERED =
            new ConcurrentHashMap<>();
    private static final AtomicLong NUMBERS = new AtomicLong();

    private final String name = Long.toString(NUMBERS.getAndIncrement());

    /**
     * Registers the converters of a task until {@link #close} is called.
     *
     * @param settings the task's settings for Debezium, to which the registered name is added
     * @param converters called when Debezium builds the schema of a table
     */
    public ValueConverters(
            Map<String, String> settings, Supplier<ValueConverterProvider> converters) {
        REGISTERED.put(name, converters);
        settings.put(ColumnModes.PREFIX + "." + KEY, name);
    }

    /** Returns the converters that the settings of a custom converter name. */
    static Supplier<ValueConverterProvider> of(Map<?, ?> settings) {
        return Objects.requireNonNull(REGISTERED.get(String.valueOf(settings.get(KEY))));
    }

    @Override
    public void close() {
        REGISTERED.remove(name);
    }
}
