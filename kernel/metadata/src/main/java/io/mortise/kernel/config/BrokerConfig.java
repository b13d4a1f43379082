// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.topic.TopicPolicy;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * The validated contents of mortise.yaml.
 *
 * @param eventLoops the number of event loop threads of each protocol plugin
 * @param listeners the listeners by name; one that is absent binds its default port on loopback
 * @param heldMessages the limits for delayed and uncommitted messages
 * @param logs the memory and maintenance settings of the logs
 * @param plugins the plugin settings by plugin id
 * @param connectors the local secrets that connectors may access
 * @param monitoring the monitoring settings
 * @param anonymous whether clients may connect without credentials; access rules still apply
 * @param anonymousWhere the file and line of {@code anonymous}, for error messages
 * @param usersFileMode how users.yaml is applied at startup
 * @param requireSignedPlugins whether plugins that are not shipped with the broker must be signed
 * @param stateIndex the storage engine whose ordered key store holds idle sessions, or {@link
 *     #IN_MEMORY}
 * @param stateIndexWhere the file and line of {@code stateIndex}, for error messages
 * @param cluster the cluster that this node belongs to, or null for a single node
 * @param clients the supervision of MQTT clients
 * @param remoteStorage the object store
 */
public record BrokerConfig(
        int nodeId,
        int eventLoops,
        Map<String, ListenerConfig> listeners,
        TopicPolicy topics,
        HeldMessagesConfig heldMessages,
        LogsConfig logs,
        Map<String, PluginSection> plugins,
        ConnectorsConfig connectors,
        MonitoringConfig monitoring,
        MetadataConfig metadata,
        boolean anonymous,
        String anonymousWhere,
        UsersFileMode usersFileMode,
        boolean requireSignedPlugins,
        String stateIndex,
        String stateIndexWhere,
        @Nullable ClusterConfig cluster,
        ClientsConfig clients,
        RemoteStorageConfig remoteStorage) {
    /** The value of {@code state.index} that keeps everything on the heap. */
    public static final String IN_MEMORY = "memory";

    public BrokerConfig {
        listeners = Map.copyOf(listeners);
        plugins = Map.copyOf(plugins);
    }

    /** Returns the configuration that applies when there is no file. */
    public static BrokerConfig defaults() throws ConfigException {
        return BrokerConfigReader.read("mortise.yaml", "");
    }

    /** Returns a listener's settings, or the loopback defaults if it is not configured. */
    public ListenerConfig listener(String name) {
        ListenerConfig listener = listeners.get(name);
        return listener == null ? ListenerConfig.loopback(name) : listener;
    }

    /**
     * Returns a copy for a second broker on the same machine, with free ports, without a cluster or
     * an object store, and with users.yaml in additive mode.
     */
    public BrokerConfig onFreePorts() {
        var free = new HashMap<String, ListenerConfig>();
        listeners.forEach((name, listener) -> free.put(name, listener.onFreePort()));
        return new BrokerConfig(
                nodeId,
                eventLoops,
                free,
                topics,
                heldMessages,
                logs,
                plugins,
                connectors,
                monitoring,
                metadata,
                anonymous,
                anonymousWhere,
                UsersFileMode.ADDITIVE,
                requireSignedPlugins,
                stateIndex,
                stateIndexWhere,
                null,
                clients,
                RemoteStorageConfig.NONE);
    }

    /** Returns a plugin's settings, which are empty if it has none. */
    public PluginSection plugin(String id) {
        PluginSection section = plugins.get(id);
        return section == null ? new PluginSection(Map.of(), "plugins." + id) : section;
    }
}
