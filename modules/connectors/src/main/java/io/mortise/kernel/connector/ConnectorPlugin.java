// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import java.util.List;
import java.util.Map;

/** A running plugin that provides connectors. */
record ConnectorPlugin(ConnectorProvider provider, PluginContext context) {
    /**
     * Returns the connector that a definition selects.
     *
     * @param settings the definition's unresolved settings
     * @throws RefusedException if the plugin has no such connector
     */
    Connector connector(Map<String, String> settings) {
        Connector found = provider.find(settings);
        if (found != null) {
            return found;
        }
        String type = settings.get(ConnectorSettings.TYPE);
        List<String> all = provider.connectors().stream().map(Connector::name).toList();
        throw new RefusedException(
                Reason.INVALID_CONFIG,
                "plugin %s has no connector %s; it has %s"
                        .formatted(
                                context.pluginId(),
                                type == null
                                        ? "that matches the settings"
                                        : "of type '" + type + "'",
                                all.isEmpty() ? "none" : String.join(", ", all)));
    }
}
