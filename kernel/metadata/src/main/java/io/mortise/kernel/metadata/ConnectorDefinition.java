// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.TenantId;

import java.util.List;
import java.util.Map;

/**
 * The stored configuration of a connector.
 *
 * @param plugin the id of the plugin that creates its tasks
 * @param topics the topics that it transfers
 * @param settings the plugin-specific settings, which may contain secrets
 * @param paused true if the connector is defined but does not run
 */
public record ConnectorDefinition(
        String name,
        TenantId tenant,
        String plugin,
        List<String> topics,
        Map<String, String> settings,
        boolean paused) {
    public ConnectorDefinition {
        topics = List.copyOf(topics);
        settings = Map.copyOf(settings);
    }

    @Override
    public String toString() {
        return "ConnectorDefinition[" + name + ", " + plugin + ", " + topics + "]";
    }
}
