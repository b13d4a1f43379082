// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.PluginUse;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.FormatProvider;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The connector plugins of one node and the tasks that use them. It restarts those tasks when a
 * plugin starts or stops. Thread-safe.
 */
public final class ConnectorHost implements AutoCloseable {
    private final Metadata metadata;
    private final ConnectorServices services;
    private final DefinitionCheck checks;
    private final ConnectorPlugins plugins;
    private final RunningConnectors running;

    /** See {@link ConnectorRuntime} for the arguments. */
    public ConnectorHost(
            Metadata metadata,
            ConnectorServices services,
            SecretReferences secrets,
            Function<String, @Nullable String> absence,
            RunningConnectors.Maker maker) {
        this.metadata = metadata;
        this.services = services;
        this.checks =
                new DefinitionCheck(
                        new ConnectorSettings(secrets), services.formats(), services.topics());
        this.plugins = new ConnectorPlugins(absence);
        this.running = new RunningConnectors(services.scheduler(), maker);
    }

    DefinitionCheck checks() {
        return checks;
    }

    ConnectorPlugins plugins() {
        return plugins;
    }

    public RunningConnectors running() {
        return running;
    }

    /**
     * Prepares a generation of tasks.
     *
     * @throws RefusedException if the plugin is not running, or the definition is invalid here
     */
    public TaskGroup group(ConnectorDefinition definition, TaskBackend backend, Runnable anew) {
        ConnectorPlugin plugin = plugins.require(definition.plugin());
        DefinitionCheck.ValidDefinition sound = checks.require(plugin, definition);
        return new TaskGroup(
                definition,
                sound.connector(),
                sound.settings(),
                plugin.context(),
                services,
                backend,
                metadata::featureLevel,
                anew);
    }

    /**
     * Registers a started connector plugin. Its connectors run until the registration is closed,
     * which blocks until they have stopped.
     */
    public Registration register(
            String pluginId, ConnectorProvider provider, PluginContext context) {
        ConnectorPlugin plugin = new ConnectorPlugin(provider, context);
        plugins.put(pluginId, plugin);
        running.renew(namesOf(pluginId));
        return () -> unregister(pluginId, plugin);
    }

    /** Stops a plugin's tasks, unless another version has replaced it and already owns them. */
    private void unregister(String pluginId, ConnectorPlugin plugin) {
        if (plugins.remove(pluginId, plugin)) {
            running.renew(namesOf(pluginId));
        }
        awaitDeleted();
    }

    /**
     * Waits for the tasks of deleted connectors, which need their plugin's classes until they stop.
     */
    private void awaitDeleted() {
        List<String> defined = all().stream().map(ConnectorDefinition::name).toList();
        running.renew(running.names().stream().filter(it -> !defined.contains(it)).toList());
    }

    /**
     * Registers a started format plugin. Connectors can use its formats until the registration is
     * closed, which blocks until none uses them.
     */
    public Registration register(FormatProvider provider) {
        Registration added = services.formats().add(provider);
        running.renew(namesOf(provider));
        return () -> {
            added.close();
            running.renew(namesOf(provider));
            awaitDeleted();
        };
    }

    /** Returns the names of the connectors that use a provider's formats. */
    public List<String> namesOf(FormatProvider provider) {
        Set<String> formats = Formats.namesOf(provider);
        return all().stream()
                .filter(
                        definition ->
                                Formats.namedBy(definition.settings()).anyMatch(formats::contains))
                .map(ConnectorDefinition::name)
                .toList();
    }

    /** Returns the names of the connectors that depend on a plugin. */
    public List<String> namesOf(String pluginId) {
        List<String> names = new ArrayList<>();
        for (ConnectorDefinition definition : metadata.image().connectors().values()) {
            if (definition.plugin().equals(pluginId)) {
                names.add(definition.name());
            }
        }
        names.sort(null);
        return names;
    }

    /**
     * Returns the use of a plugin's next run. It has a defect if one of the connectors that are
     * running now fails. Call it before that run is registered.
     */
    public PluginUse watch(String pluginId) {
        List<String> healthy = namesOf(pluginId).stream().filter(this::isRunning).toList();
        return new PluginUse() {
            @Override
            public boolean hasServed() {
                return namesOf(pluginId).stream().anyMatch(ConnectorHost.this::isRunning);
            }

            @Override
            public @Nullable String defect() {
                for (String name : healthy) {
                    ConnectorStatus status = running.status(name);
                    if (status != null && status.state() == ConnectorStatus.State.FAILED) {
                        return "connector '" + name + "' has failed: " + status.lastError();
                    }
                }
                return null;
            }
        };
    }

    private boolean isRunning(String name) {
        ConnectorStatus status = running.status(name);
        return status != null && status.state() == ConnectorStatus.State.RUNNING;
    }

    /** Returns all definitions, sorted by name. */
    public List<ConnectorDefinition> all() {
        List<ConnectorDefinition> all = new ArrayList<>();
        metadata.image().connectors().values().forEach(all::add);
        all.sort((a, b) -> a.name().compareTo(b.name()));
        return all;
    }

    /** Stops all tasks. */
    @Override
    public void close() {
        plugins.clear();
        running.close();
    }
}
