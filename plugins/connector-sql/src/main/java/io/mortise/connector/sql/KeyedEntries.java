// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lists of values by key, which expire after {@code state.ttl.ms} without a record.
 *
 * <p>Whether a record finds its key expired depends only on the timestamps of that key, so a
 * backlog has the same results as live traffic. The timestamps of other keys prove little:
 * partitions are read in bursts, and clocks differ. An entry is therefore removed only once it has
 * also been idle by the broker's clock, or if the state is full.
 */
final class KeyedEntries {
    /** Bounds the search for expired entries behind those of devices with a fast clock. */
    private static final int MAX_SKIPPED_ENTRIES = 1_000;

    private final QueryState state;
    private final Clock clock;
    private final long ttlMillis;

    /** Ordered by their last update. */
    private final LinkedHashMap<String, Keyed> entries = new LinkedHashMap<>();

    /** The values of one key. They are kept as text, which takes a fraction of the memory. */
    static final class Keyed extends QueryState.TextEntry {
        private final long timeMillis;
        private final long touchedNanos;

        private Keyed(String stateKey, String text, long touchedNanos) {
            super(stateKey, text);
            this.touchedNanos = touchedNanos;
            this.timeMillis = Long.parseLong(text, 0, text.indexOf('['), 10);
        }

        long timeMillis() {
            return timeMillis;
        }

        List<?> values() {
            return JsonReader.parseArray(stateValue().substring(stateValue().indexOf('[')));
        }
    }

    /** Loads the stored entries whose keys have a prefix, and end with a group. */
    KeyedEntries(
            QueryState state,
            Clock clock,
            long ttlMillis,
            Map<String, String> stored,
            String prefix) {
        this.state = state;
        this.clock = clock;
        this.ttlMillis = ttlMillis;
        stored.entrySet().stream()
                .filter(it -> it.getKey().startsWith(prefix) && it.getKey().endsWith("]"))
                .map(it -> new Keyed(it.getKey(), it.getValue(), clock.nanoTime()))
                .sorted(Comparator.comparingLong(Keyed::timeMillis))
                .forEachOrdered(
                        it -> {
                            entries.put(it.stateKey(), it);
                            state.restore(it);
                        });
    }

    /** Returns an entry, even if it {@link #isExpired}. */
    @Nullable Keyed get(String stateKey) {
        return entries.get(stateKey);
    }

    List<Keyed> all() {
        return List.copyOf(entries.values());
    }

    boolean isExpired(Keyed entry, long timeMillis) {
        return timeMillis - entry.timeMillis > ttlMillis;
    }

    /** Stores the values that a record has produced. A rollback undoes it. */
    void put(String stateKey, long timeMillis, List<?> values) {
        Keyed old = entries.get(stateKey);
        long latest = old == null ? timeMillis : Math.max(timeMillis, old.timeMillis);
        set(
                stateKey,
                new Keyed(
                        old == null ? stateKey : old.stateKey(),
                        latest + JsonWriter.text(values),
                        clock.nanoTime()));
        state.onRollback(() -> set(stateKey, old));
    }

    /** Replaces the values of an entry between two records. */
    void rewrite(Keyed entry, List<?> values) {
        set(
                entry.stateKey(),
                new Keyed(
                        entry.stateKey(),
                        entry.timeMillis + JsonWriter.text(values),
                        clock.nanoTime()));
    }

    void remove(Keyed entry) {
        set(entry.stateKey(), null);
    }

    /**
     * Removes entries that have expired by the highest timestamp, the least recently used first.
     */
    void expire(long highestMillis, Consumer<Keyed> removed) {
        Iterator<Keyed> oldestFirst = entries.values().iterator();
        int skipped = 0;
        while (oldestFirst.hasNext() && skipped < MAX_SKIPPED_ENTRIES) {
            Keyed entry = oldestFirst.next();
            if (!state.isOverfull()
                    && TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - entry.touchedNanos)
                            <= ttlMillis) {
                return;
            }
            if (isExpired(entry, highestMillis)) {
                oldestFirst.remove();
                state.replace(entry, null);
                removed.accept(entry);
            } else {
                skipped++;
            }
        }
    }

    private void set(String stateKey, @Nullable Keyed entry) {
        state.replace(
                entry == null ? entries.remove(stateKey) : entries.putLast(stateKey, entry), entry);
    }
}
