// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A parsed, in-memory view of the plugin's definitions that share a name prefix. Thread-safe. */
public final class DefinitionTable<V> implements Registration {
    private final Definitions definitions;
    private final String prefix;
    private final Map<String, Entry<V>> entries = new ConcurrentHashMap<>();
    private final Registration changes;

    private record Entry<V>(String text, V value) {}

    /**
     * Creates a table that follows changes to the definitions.
     *
     * @param prefix the name prefix, such as {@code group/}
     * @param parse parses the text that was passed to {@link #put}
     */
    public DefinitionTable(Definitions definitions, String prefix, Function<String, V> parse) {
        this.definitions = definitions;
        this.prefix = prefix;
        this.changes =
                definitions.onChange(
                        (name, text) -> {
                            if (name.startsWith(prefix)) {
                                entries.compute(
                                        name.substring(prefix.length()),
                                        (_, _) ->
                                                text == null
                                                        ? null
                                                        : new Entry<>(text, parse.apply(text)));
                            }
                        });
    }

    public @Nullable V get(String key) {
        Entry<V> entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    public int size() {
        return entries.size();
    }

    /**
     * Returns the entries whose keys begin with {@code start}, sorted and with that prefix removed.
     */
    public Map<String, V> below(String start) {
        Map<String, V> found = new TreeMap<>();
        entries.forEach(
                (key, entry) -> {
                    if (key.startsWith(start)) {
                        found.put(key.substring(start.length()), entry.value());
                    }
                });
        return found;
    }

    /**
     * Stores or removes an entry.
     *
     * @param text the new value, or null to remove the entry
     * @return a stage that completes when the change is durable and visible in this table
     */
    public CompletionStage<Void> put(String key, @Nullable String text) {
        Entry<V> now = entries.get(key);
        return definitions
                .replace(prefix + key, now == null ? null : now.text(), text)
                .thenCompose(replaced -> replaced ? completedFuture(null) : put(key, text));
    }

    /** Removes the entries whose keys begin with {@code start}. Blocks until that is durable. */
    public void removeBelow(String start) {
        below(start).keySet().forEach(key -> put(start + key, null).toCompletableFuture().join());
    }

    /** Like {@link #put}, but does nothing if the entry exists. */
    public CompletionStage<?> putIfAbsent(String key, String text) {
        return definitions.replace(prefix + key, null, text);
    }

    @Override
    public void close() {
        changes.close();
    }
}
