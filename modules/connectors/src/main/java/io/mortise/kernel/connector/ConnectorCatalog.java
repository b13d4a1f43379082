// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.kernel.connector.settings.SettingsSchema;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the connector types of the running plugins and validates connector definitions. Methods
 * block.
 */
public final class ConnectorCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorCatalog.class);

    private final ConnectorPlugins plugins;
    private final DefinitionCheck checks;

    ConnectorCatalog(ConnectorPlugins plugins, DefinitionCheck checks) {
        this.plugins = plugins;
        this.checks = checks;
    }

    /**
     * A connector type that a definition can select.
     *
     * @param type the value of the {@code type} setting that selects it
     * @param direction {@code sink} or {@code source}
     * @param guarantee the delivery guarantee with default settings
     */
    public record Type(
            String plugin,
            String type,
            String direction,
            String description,
            Guarantee guarantee) {}

    /** Returns all types, sorted by plugin. A plugin's types keep their order, default first. */
    public List<Type> types() {
        List<Type> types = new ArrayList<>();
        plugins.all().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(plugin -> types.addAll(types(plugin.getKey(), plugin.getValue())));
        return types;
    }

    private static List<Type> types(String id, ConnectorPlugin plugin) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () ->
                        plugin.provider().connectors().stream()
                                .map(connector -> typeIfWhole(id, connector))
                                .flatMap(Optional::stream)
                                .toList());
    }

    /** Describes a type, or returns empty on failure so that it does not hide the others. */
    private static Optional<Type> typeIfWhole(String plugin, Connector connector) {
        try {
            return Optional.of(type(plugin, connector));
        } catch (RuntimeException | LinkageError broken) {
            LOG.warn(
                    "Connector type {} of plugin {} cannot be used: {}",
                    connector.name(),
                    plugin,
                    broken.toString());
            return Optional.empty();
        }
    }

    private static Type type(String plugin, Connector connector) {
        return new Type(
                plugin,
                connector.name(),
                connector instanceof SourceConnector ? "source" : "sink",
                connector.description(),
                connector.guarantee(new Settings(ConnectorSettings.defaults(connector))));
    }

    /** A connector type with its settings as JSON Schema. */
    public record Described(Type about, Map<String, Object> schema) {}

    /**
     * Describes a connector type.
     *
     * @param settings select one of the plugin's connectors, as in a definition
     * @throws RefusedException if there is no such plugin or connector
     */
    public Described describe(String pluginId, Map<String, String> settings) {
        ConnectorPlugin plugin = plugins.require(pluginId);
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    Connector connector = plugin.connector(settings);
                    Type type = type(pluginId, connector);
                    String title = pluginId + " " + type.type();
                    return new Described(
                            type,
                            SettingsSchema.of(
                                    title, type.description(), ConnectorSettings.of(connector)));
                });
    }

    /** Returns a definition's settings with secrets masked. */
    Map<String, String> shown(ConnectorDefinition definition) {
        Map<String, String> settings = definition.settings();
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        if (plugin != null) {
            try {
                return PluginCall.call(
                        plugin.context(),
                        Redaction.NONE,
                        () -> ConnectorSettings.shown(plugin.provider().find(settings), settings));
            } catch (RefusedException broken) {
                LOG.debug(
                        "Cannot determine the secret settings of plugin {}; masking all settings",
                        definition.plugin(),
                        broken);
            }
        }
        return ConnectorSettings.shown(null, settings);
    }

    /**
     * Returns the topics to which a processor emits. The list is empty for other connectors, for
     * invalid settings, and if the plugin is not running.
     */
    public List<String> outputs(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin == null
                ? List.of()
                : checks.declaredTopics(plugin, definition, ProcessorConnector::outputs);
    }

    /** Returns the groups that a link writes. Empty in the cases of {@link #outputs}. */
    public List<String> linkedGroups(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin == null ? List.of() : checks.linkedGroups(plugin, definition);
    }

    /** Returns true for a link that believes the reserved headers of its source. */
    public boolean trustsSource(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin != null && checks.trustsSource(plugin, definition);
    }

    /** Returns true for a link that copies the schema registry of its source. */
    public boolean copiesSchemas(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin != null && checks.copiesSchemas(plugin, definition);
    }

    /**
     * Returns the topics that a processor uses as tables. Empty in the cases of {@link #outputs}.
     */
    public List<String> tables(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin == null
                ? List.of()
                : checks.declaredTopics(plugin, definition, ProcessorConnector::tables);
    }

    /** Returns true if a definition selects a source; false if its plugin is not running. */
    public boolean isSource(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin != null
                && PluginCall.call(
                        plugin.context(),
                        Redaction.NONE,
                        () -> plugin.connector(definition.settings()) instanceof SourceConnector);
    }

    /** Returns true if the connector is a link, and false also if its plugin is not running. */
    public boolean isLink(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        return plugin != null
                && PluginCall.call(
                        plugin.context(),
                        Redaction.NONE,
                        () -> plugin.connector(definition.settings()) instanceof LinkConnector);
    }

    /**
     * Returns the validation errors of a definition, without contacting the external system.
     *
     * @throws RefusedException if the plugin is not running or has no such connector
     */
    public List<SettingFault> faults(ConnectorDefinition definition) {
        return checks.faults(plugins.require(definition.plugin()), definition);
    }
}
