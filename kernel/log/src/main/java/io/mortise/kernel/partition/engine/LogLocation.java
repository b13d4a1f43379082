// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.partition.settings.Generation;
import io.mortise.kernel.partition.settings.PartitionInfo;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** The directory that stores one partition. Thread-safe. */
public final class LogLocation {
    private final PartitionInfo partition;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable String directoryId;

    LogLocation(PartitionInfo partition) {
        this.partition = partition;
    }

    PartitionInfo partition() {
        return partition;
    }

    /** Returns the id of the directory, or null until it is determined. */
    @Nullable String directoryId() {
        return directoryId;
    }

    /** Determines the directory and returns its id. May block. */
    public String place(Placements placements, List<Generation> generations, HostedEngine primary)
            throws IOException {
        lock.lock();
        try {
            String at = placements.place(partition, generations, primary);
            if (primary.onDisk() || directoryId == null) {
                directoryId = at;
            }
            return at;
        } finally {
            lock.unlock();
        }
    }
}
