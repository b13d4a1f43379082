// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The running connector plugins, by id. Thread-safe. */
final class ConnectorPlugins {
    private final Map<String, ConnectorPlugin> running = new ConcurrentHashMap<>();
    private final Function<String, @Nullable String> absence;

    /**
     * Creates an empty registry.
     *
     * @param absence maps a plugin id to a sentence that explains why the plugin is not running, or
     *     to null if it is running
     */
    ConnectorPlugins(Function<String, @Nullable String> absence) {
        this.absence = absence;
    }

    void put(String id, ConnectorPlugin plugin) {
        running.put(id, plugin);
    }

    /** Removes a plugin, or returns false if another version has replaced it. */
    boolean remove(String id, ConnectorPlugin plugin) {
        return running.remove(id, plugin);
    }

    void clear() {
        running.clear();
    }

    @Nullable ConnectorPlugin find(String id) {
        return running.get(id);
    }

    /**
     * Returns a running plugin.
     *
     * @throws RefusedException if the plugin is not running
     */
    ConnectorPlugin require(String id) {
        ConnectorPlugin plugin = running.get(id);
        if (plugin == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    absenceOf(id) + "; the plugin must be active to use its connectors");
        }
        return plugin;
    }

    Map<String, ConnectorPlugin> all() {
        return Map.copyOf(running);
    }

    /** Returns a user-readable explanation of why a plugin is not running. */
    String absenceOf(String id) {
        String why = absence.apply(id);
        return why == null ? "plugin " + id + " is stopping or provides no connectors" : why;
    }
}
