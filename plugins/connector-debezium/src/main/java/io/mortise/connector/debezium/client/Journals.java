// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import io.mortise.spi.connector.Journal;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A registry of the running tasks' journals, for objects that Debezium creates by reflection and
 * configures with strings only.
 */
public final class Journals {
    private static final Map<String, Journal> LENT = new ConcurrentHashMap<>();
    private static final AtomicLong NUMBERS = new AtomicLong();

    private Journals() {}

    /**
     * Registers a journal until {@link #withdraw} is called.
     *
     * @return the name to pass to {@link #get}
     */
    public static String lend(Journal journal) {
        String name = Long.toString(NUMBERS.getAndIncrement());
        LENT.put(name, journal);
        return name;
    }

    public static void withdraw(String name) {
        LENT.remove(name);
    }

    public static Journal get(String name) {
        return Objects.requireNonNull(LENT.get(name), name);
    }
}
