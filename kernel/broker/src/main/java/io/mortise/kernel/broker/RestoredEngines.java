// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.backup.BackedUpLog;
import io.mortise.kernel.backup.LogRestoration;
import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.node.HostedStorageContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.engine.PlaceFile;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Opens every storage engine in every log directory for a restore, when all are empty. Places logs
 * like new ones: internal logs in the data directory, beside the metadata, and others in the
 * directory with the fewest logs. Only one thread may place logs.
 */
final class RestoredEngines
        implements PluginActivator<StorageEngineProvider>, LogRestoration.Engines {
    private final PluginEnvironment environment;
    private final LogDisks disks;
    private final List<LogDirectory> directories;
    private final FileLayer states;
    private final Predicate<TopicId> internal;

    /** The instances of each engine by engine name, in the order of the directories. */
    private final Map<String, List<StorageEngine>> opened = new ConcurrentHashMap<>();

    /** The number of non-internal logs in each directory. */
    private final int[] counts;

    /**
     * Creates the activator.
     *
     * @param states the directory of the partitions' state files
     * @param internal tests whether a topic is internal
     */
    RestoredEngines(
            PluginEnvironment environment,
            LogDisks disks,
            Directories directories,
            FileLayer states,
            Predicate<TopicId> internal) {
        this.environment = environment;
        this.disks = disks;
        this.directories = directories.all();
        this.states = states;
        this.internal = internal;
        this.counts = new int[this.directories.size()];
    }

    @Override
    public Class<StorageEngineProvider> service() {
        return StorageEngineProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, StorageEngineProvider provider) throws Exception {
        String name = provider.name();
        List<StorageEngine> engines = new ArrayList<>();
        try {
            for (LogDirectory directory : directories) {
                DiskFileLayer below = disks.below(directory, name);
                var context =
                        new HostedStorageContext(
                                scope,
                                environment,
                                directory.name(),
                                disks.around(directory, below),
                                below.root());
                engines.add(provider.open(context));
            }
        } catch (IOException | RuntimeException failed) {
            close(engines);
            throw failed;
        }
        opened.put(name, engines);
        return _ -> {
            opened.remove(name);
            close(engines);
        };
    }

    private static void close(List<StorageEngine> engines) throws IOException {
        for (StorageEngine engine : engines) {
            engine.close();
        }
    }

    @Override
    public StorageEngine place(BackedUpLog log) throws IOException {
        List<StorageEngine> engines = opened.get(log.engine());
        if (engines == null) {
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    log.name()
                            + " needs the storage engine '"
                            + log.engine()
                            + "', which no running plugin provides; available engines: "
                            + opened.keySet());
        }
        if (internal.test(log.id().topicId())) {
            return engines.getFirst();
        }
        int least = 0;
        for (int i = 1; i < counts.length; i++) {
            least = counts[i] < counts[least] ? i : least;
        }
        counts[least]++;
        if (least > 0) {
            String id = Objects.requireNonNull(directories.get(least).id());
            new PlaceFile(states, log.id()).write(id);
        }
        return engines.get(least);
    }
}
