// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.partition.settings.Generation;
import io.mortise.spi.LogId;

import java.io.IOException;
import java.util.List;

/** Gives partitions access to the storage engines of this node. Thread-safe; may block. */
public interface EngineFinder {
    /**
     * Returns the instance of the named engine for the directory that stores a partition.
     *
     * @param of the generations of the partition
     * @throws io.mortise.spi.RefusedException if the engine is not running, or not in that
     *     directory
     * @throws IOException if the partition's directory cannot be determined
     */
    HostedEngine find(LogLocation location, List<Generation> of, String name) throws IOException;

    /**
     * Deletes one closed log of a deleted partition. The deletion is deferred if the engine or
     * directory is unavailable.
     */
    void delete(LogLocation location, LogId logId, String name);
}
