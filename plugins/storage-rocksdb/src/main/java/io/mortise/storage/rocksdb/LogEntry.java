// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.LogId;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.ReentrantLock;

/**
 * The engine's state for a log, whether or not the log is open. Its fields are written under its
 * lock.
 */
final class LogEntry {
    final LogId id;
    final ReentrantLock lock = new ReentrantLock();

    /** The stored bounds, or null if the log does not exist. */
    volatile @Nullable LogBounds bounds;

    /**
     * True if the log was deleted. A thread that waited for the lock must then look up a new entry.
     */
    boolean gone;

    boolean open;
    volatile int leaderEpoch;

    LogEntry(LogId id) {
        this.id = id;
    }
}
