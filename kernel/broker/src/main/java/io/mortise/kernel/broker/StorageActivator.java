// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.node.HostedStorageContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.core.PluginEngine;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.LogId;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Starts storage plugins and registers their engines with the log host. Each engine gets the folder
 * {@code logs/NAME} in the data directory and in each of {@code logs.directories}.
 */
final class StorageActivator implements PluginActivator<StorageEngineProvider> {
    /** Sorts internal topics last, because operators look for their own topics first. */
    private static final Comparator<String> OWN_LAST =
            Comparator.<String, Boolean>comparing(name -> name.startsWith("__"))
                    .thenComparing(Comparator.naturalOrder());

    private static final String TRIAL_FOLDER = "engine-trial";

    private final PluginEnvironment environment;
    private final LogHost logs;
    private final LogDisks disks;
    private final Function<TopicId, String> topicName;
    private final Function<String, List<String>> otherNodes;
    private final String indexEngine;
    private final Map<String, List<String>> enginesByPlugin = new ConcurrentHashMap<>();

    /** The engines of each plugin whose providers have been loaded, even if its start failed. */
    private final Map<String, Set<String>> knownEngines = new ConcurrentHashMap<>();

    /**
     * Creates the activator.
     *
     * @param topicName resolves topic ids for messages
     * @param otherNodes describes the other nodes that need an engine; may block
     * @param indexEngine the engine that stores the session index, or an empty string
     */
    StorageActivator(
            PluginEnvironment environment,
            LogHost logs,
            LogDisks disks,
            Function<TopicId, String> topicName,
            Function<String, List<String>> otherNodes,
            String indexEngine) {
        this.otherNodes = otherNodes;
        this.indexEngine = indexEngine;
        this.environment = environment;
        this.logs = logs;
        this.disks = disks;
        this.topicName = topicName;
    }

    @Override
    public Class<StorageEngineProvider> service() {
        return StorageEngineProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, StorageEngineProvider provider) throws Exception {
        String id = scope.descriptor().id();
        knownEngines.computeIfAbsent(id, _ -> ConcurrentHashMap.newKeySet()).add(provider.name());
        var within = PluginEngine.provider(provider, scope.loader());
        Registration engine =
                logs.register(within, directory -> context(scope, provider, directory));
        enginesByPlugin.computeIfAbsent(id, plugin -> new ArrayList<>()).add(provider.name());
        return drainNanos -> {
            enginesByPlugin.remove(id);
            engine.close();
        };
    }

    /** Tests a self-contained engine in a temporary folder, and closes it. */
    @Override
    public ActivePlugin startOnTrial(PluginScope scope, StorageEngineProvider provider)
            throws IOException {
        if (provider.isSelfContained()) {
            DiskFileLayer data = disks.layer(logs.directories().getFirst());
            data.deleteTree(TRIAL_FOLDER);
            DiskFileLayer files = data.below(TRIAL_FOLDER).ownedBy(PluginResources.of(provider));
            var context =
                    new HostedStorageContext(scope, environment, TRIAL_FOLDER, files, files.root());
            try (StorageEngine engine = provider.open(context)) {
                EngineTrial.run(engine, environment.clock().wallMillis());
            } finally {
                data.deleteTree(TRIAL_FOLDER);
            }
        }
        return _ -> {};
    }

    private StorageContext context(
            PluginScope scope, StorageEngineProvider provider, LogDirectory directory)
            throws IOException {
        DiskFileLayer below =
                disks.below(directory, provider.name()).ownedBy(PluginResources.of(provider));
        return new HostedStorageContext(
                scope, environment, directory.name(), disks.around(directory, below), below.root());
    }

    @Override
    public List<String> users(String pluginId) {
        var names = new TreeSet<String>(OWN_LAST);
        for (String engine : enginesOf(pluginId)) {
            for (LogId log : logs.keptBy(engine)) {
                names.add(topicName.apply(log.topicId()));
            }
        }
        List<String> users = new ArrayList<>();
        names.forEach(name -> users.add("topic '" + name + "'"));
        if (users.isEmpty()) {
            enginesOf(pluginId).forEach(engine -> users.addAll(otherNodes.apply(engine)));
        }
        if (enginesByPlugin.getOrDefault(pluginId, List.of()).contains(indexEngine)) {
            users.add("the sessions (state.index in mortise.yaml)");
        }
        return users;
    }

    /**
     * Returns the engines that a plugin runs, or else the missing ones that it may provide. Only a
     * provider names its engine, so a plugin that never loaded one may provide any that no other
     * plugin is known for.
     */
    private List<String> enginesOf(String pluginId) {
        List<String> running = enginesByPlugin.get(pluginId);
        if (running != null) {
            return running;
        }
        Set<String> own = knownEngines.get(pluginId);
        return logs.missingEngines().stream()
                .filter(
                        engine ->
                                own == null
                                        ? knownEngines.values().stream()
                                                .noneMatch(it -> it.contains(engine))
                                        : own.contains(engine))
                .toList();
    }
}
