// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The entry point of a connector plugin, discovered through {@link java.util.ServiceLoader}. */
@ConsumerType
public interface ConnectorProvider {
    /**
     * Called once when the plugin starts, before any other method.
     *
     * @param directory the plugin's own directory below the data directory. The plugin must create
     *     it if it needs it
     * @return a registration that is closed when the plugin stops, after its tasks have ended
     */
    default Registration start(PluginContext context, Path directory) throws Exception {
        return () -> {};
    }

    /**
     * Returns the plugin's connectors, such as a sink, a source, or one for each of several
     * systems. The first connector is used for definitions that have no type. The broker calls this
     * method whenever it needs the list, so the result may change while the plugin runs.
     */
    List<Connector> connectors();

    /**
     * Returns the connector that a definition's {@code type} names, or the first connector if the
     * definition has no type.
     *
     * @param settings the settings as the user wrote them
     * @return the connector, or null if no connector of this plugin matches
     */
    default @Nullable Connector find(Map<String, String> settings) {
        String type = settings.get("type");
        for (Connector connector : connectors()) {
            if (type == null || connector.name().equalsIgnoreCase(type.strip())) {
                return connector;
            }
        }
        return null;
    }
}
