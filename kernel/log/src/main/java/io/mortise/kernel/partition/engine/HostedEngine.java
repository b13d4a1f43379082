// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.partition.core.PluginEngine;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.storage.StorageEngine;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * A running instance of a storage engine in one directory, with its writer.
 *
 * @param found the logs that the engine had when it was opened; empty if the node has only ever
 *     used the data directory
 */
public record HostedEngine(
        String name,
        LogDirectory directory,
        StorageEngine engine,
        EngineWriter writer,
        Set<LogId> found) {
    /** Returns an optional interface of the engine, or null if the engine does not implement it. */
    public <T> @Nullable T ability(Class<T> type) {
        return PluginEngine.ability(engine, type);
    }

    /**
     * Returns true if the engine stores data in its directory. Otherwise a single instance serves
     * all partitions.
     */
    public boolean onDisk() {
        Set<Durability> given = engine.durabilities();
        return given.contains(Durability.OS) || given.contains(Durability.DISK);
    }
}
