// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.plugin;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Validates settings beyond the types that the descriptor declares. {@code mortise config check}
 * finds it through {@link java.util.ServiceLoader} in the plugins that are shipped with the broker.
 * It runs no code from the data directory, where installed plugins are.
 */
@ConsumerType
public interface SettingsCheck {
    /**
     * Rejects the settings with which the plugin would not start. It must not change files or open
     * connections.
     *
     * @throws IllegalArgumentException or a {@link io.mortise.spi.RefusedException}, with a message
     *     that names the setting
     */
    void check(PluginConfig config);
}
