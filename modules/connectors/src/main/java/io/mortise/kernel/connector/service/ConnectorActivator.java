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
import io.mortise.spi.connector.SinkConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import java.nio.file.Path;
import java.util.List;

/**
 * Registers connector plugins with the connector runtime when they start.
 *
 * @param <P> the provider's SPI interface
 */
final class ConnectorActivator<P> implements PluginActivator<P> {
    private final Class<P> service;
    private final Offering<P> offering;
    private final PluginEnvironment environment;
    private final ConnectorHost connectors;

    private ConnectorActivator(
            Class<P> service,
            Offering<P> offering,
            PluginEnvironment environment,
            ConnectorHost connectors) {
        this.service = service;
        this.offering = offering;
        this.environment = environment;
        this.connectors = connectors;
    }

    /**
     * Returns the activator for connector providers.
     *
     * @param data the data directory, below which each plugin has a directory of its own
     */
    static ConnectorActivator<ConnectorProvider> connectors(
            PluginEnvironment environment, ConnectorHost connectors, Path data) {
        return new ConnectorActivator<>(
                ConnectorProvider.class,
                (pluginId, provider, context) -> {
                    Registration started = provider.start(context, data.resolve(pluginId));
                    Registration offered = connectors.register(pluginId, provider, context);
                    return () -> {
                        offered.close();
                        started.close();
                    };
                },
                environment,
                connectors);
    }

    /** Returns the activator for sink plugins that were written against the SPI of 0.3. */
    @SuppressWarnings("deprecation") // Plugins of earlier releases implement this interface.
    static ConnectorActivator<SinkConnectorProvider> earlierSinks(
            PluginEnvironment environment, ConnectorHost connectors) {
        return new ConnectorActivator<>(
                SinkConnectorProvider.class, connectors::register, environment, connectors);
    }

    @Override
    public Class<P> service() {
        return service;
    }

    @Override
    public ActivePlugin start(PluginScope scope, P provider) throws Exception {
        PluginUse use = connectors.watch(scope.descriptor().id());
        Registration registered =
                offering.register(
                        scope.descriptor().id(), provider, new HostedContext(scope, environment));
        return new ActivePlugin() {
            @Override
            public PluginUse usage() {
                return use;
            }

            @Override
            public void stop(long drainNanos) {
                registered.close();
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

    /** Registers a provider with the runtime. */
    private interface Offering<P> {
        Registration register(String pluginId, P provider, PluginContext context) throws Exception;
    }
}
