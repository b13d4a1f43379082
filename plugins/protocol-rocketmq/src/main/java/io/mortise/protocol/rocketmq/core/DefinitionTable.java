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

/** The plugin's definitions whose names begin alike, as values. Any thread. */
public final class DefinitionTable<V> implements Registration {
    private final Definitions definitions;
    private final String prefix;
    private final Map<String, Entry<V>> entries = new ConcurrentHashMap<>();
    private final Registration changes;

    private record Entry<V>(String text, V value) {}

    /**
     * @param prefix as {@code group/}
     * @param parse reads what was given to {@link #put}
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

    /** Those whose keys begin with {@code start}, by the rest of their keys, in order. */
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
     * @param text null removes it
     * @return completes once that is durable, and seen here
     */
    public CompletionStage<Void> put(String key, @Nullable String text) {
        Entry<V> now = entries.get(key);
        return definitions
                .replace(prefix + key, now == null ? null : now.text(), text)
                .thenCompose(replaced -> replaced ? completedFuture(null) : put(key, text));
    }

    /** As {@link #put}, unless there is one. */
    public CompletionStage<?> putIfAbsent(String key, String text) {
        return definitions.replace(prefix + key, null, text);
    }

    @Override
    public void close() {
        changes.close();
    }
}
