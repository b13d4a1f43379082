// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.connector.ConnectorHost;
import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.runtime.PluginUse;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import java.nio.file.Path;
import java.util.List;

/** Registers connector plugins with the connector runtime when they start. */
final class ConnectorActivator implements PluginActivator<ConnectorProvider> {
    private final PluginEnvironment environment;
    private final ConnectorHost connectors;
    private final Path data;

    /**
     * Creates the activator.
     *
     * @param data the data directory, below which each plugin has a directory of its own
     */
    ConnectorActivator(PluginEnvironment environment, ConnectorHost connectors, Path data) {
        this.environment = environment;
        this.connectors = connectors;
        this.data = data;
    }

    @Override
    public Class<ConnectorProvider> service() {
        return ConnectorProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, ConnectorProvider provider) throws Exception {
        String pluginId = scope.descriptor().id();
        PluginUse use = connectors.watch(pluginId);
        PluginContext context = new HostedContext(scope, environment);
        Registration started = provider.start(context, data.resolve(pluginId));
        Registration registered = connectors.register(pluginId, provider, context);
        return new ActivePlugin() {
            @Override
            public PluginUse usage() {
                return use;
            }

            @Override
            public void stop(long drainNanos) {
                registered.close();
                started.close();
            }
        };
    }

    /** Connectors wait for their plugin to return and then resume from their positions. */
    @Override
    public RemovalPolicy parting() {
        return RemovalPolicy.WAITS;
    }

    @Override
    public List<String> users(String pluginId) {
        return connectors.namesOf(pluginId).stream()
                .map(name -> "connector '" + name + "'")
                .toList();
    }
}
