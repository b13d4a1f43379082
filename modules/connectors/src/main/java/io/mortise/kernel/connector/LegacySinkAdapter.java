// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnectorProvider;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.util.List;
import java.util.Map;

/**
 * Adapts a {@link SinkConnectorProvider} to a provider with a single connector. The plugin receives
 * its settings as written, without defaults, and validates them itself.
 */
@SuppressWarnings("deprecation") // Plugins of earlier releases implement this interface.
record LegacySinkAdapter(SinkConnectorProvider provider)
        implements ConnectorProvider, SinkConnector, ConnectorSettings.AsWritten {
    @Override
    public List<Connector> connectors() {
        return List.of(this);
    }

    /**
     * Returns the only connector. A {@code type} setting belongs to the plugin and selects nothing.
     */
    @Override
    public Connector find(Map<String, String> settings) {
        return this;
    }

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records from topics to an external system";
    }

    @Override
    public List<Setting> settings() {
        return provider.settings().stream().map(LegacySinkAdapter::setting).toList();
    }

    private static Setting setting(SinkConnectorProvider.Setting earlier) {
        Setting setting = Setting.text(earlier.name(), earlier.doc());
        return earlier.secret() ? setting.hidden() : setting;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return provider.validate(settings.all()).stream()
                .map(fault -> new SettingFault("", fault))
                .toList();
    }

    @Override
    public void test(TaskContext context) {
        throw new RefusedException(
                Reason.UNSUPPORTED,
                "plugin "
                        + context.plugin().pluginId()
                        + " cannot test its connection: create the connector and look at its"
                        + " status");
    }

    /** These sinks store their positions in the transactions of the external system. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return provider.task(context.plugin(), context.connector(), context.settings().all());
    }
}
