// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.connector.ConnectorHost;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.FormatProvider;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Starts record format plugins and makes their formats available to all connectors. */
final class FormatActivator implements PluginActivator<FormatProvider> {
    private final ConnectorHost connectors;
    private final Map<String, FormatProvider> active = new ConcurrentHashMap<>();

    FormatActivator(ConnectorHost connectors) {
        this.connectors = connectors;
    }

    @Override
    public Class<FormatProvider> service() {
        return FormatProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, FormatProvider provider) {
        String id = scope.descriptor().id();
        Registration registered = connectors.register(provider);
        active.put(id, provider);
        return drainNanos -> {
            active.remove(id, provider);
            registered.close();
        };
    }

    /** Connectors wait until their format is back, and then resume. */
    @Override
    public RemovalPolicy parting() {
        return RemovalPolicy.WAITS;
    }

    @Override
    public List<String> users(String pluginId) {
        FormatProvider provider = active.get(pluginId);
        return provider == null
                ? List.of()
                : connectors.namesOf(provider).stream()
                        .map(name -> "connector '" + name + "'")
                        .toList();
    }
}
