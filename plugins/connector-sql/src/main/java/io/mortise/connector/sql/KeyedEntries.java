// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lists of values by key, which expire after {@code state.ttl.ms} without a record. Time is that of
 * the records, so a backlog has the same results as live traffic.
 */
final class KeyedEntries {
    private final QueryState state;
    private final long ttlMillis;

    /** Ordered by their last update. */
    private final LinkedHashMap<String, Keyed> entries = new LinkedHashMap<>();

    /** The values of one key. They are kept as text, which takes a fraction of the memory. */
    static final class Keyed extends QueryState.TextEntry {
        private final long timeMillis;

        private Keyed(String stateKey, String text) {
            super(stateKey, text);
            this.timeMillis = Long.parseLong(text, 0, text.indexOf('['), 10);
        }

        long timeMillis() {
            return timeMillis;
        }

        List<?> values() {
            return JsonReader.parseArray(stateValue().substring(stateValue().indexOf('[')));
        }
    }

    /** Loads the stored entries whose keys have a prefix. */
    KeyedEntries(QueryState state, long ttlMillis, Map<String, String> stored, String prefix) {
        this.state = state;
        this.ttlMillis = ttlMillis;
        stored.entrySet().stream()
                .filter(it -> it.getKey().startsWith(prefix))
                .map(it -> new Keyed(it.getKey(), it.getValue()))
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
                        old == null ? stateKey : old.stateKey(), latest + JsonWriter.text(values)));
        state.onRollback(() -> set(stateKey, old));
    }

    /** Replaces the values of an entry between two records. */
    void rewrite(Keyed entry, List<?> values) {
        set(
                entry.stateKey(),
                new Keyed(entry.stateKey(), entry.timeMillis + JsonWriter.text(values)));
    }

    void remove(Keyed entry) {
        set(entry.stateKey(), null);
    }

    /** Removes the entries that have expired by a time. */
    void expire(long timeMillis, Consumer<Keyed> removed) {
        while (!entries.isEmpty() && isExpired(entries.firstEntry().getValue(), timeMillis)) {
            Keyed oldest = entries.firstEntry().getValue();
            remove(oldest);
            removed.accept(oldest);
        }
    }

    private void set(String stateKey, @Nullable Keyed entry) {
        state.replace(
                entry == null ? entries.remove(stateKey) : entries.putLast(stateKey, entry), entry);
    }
}
