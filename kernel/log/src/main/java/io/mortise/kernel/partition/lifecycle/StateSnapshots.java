// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.producer.PartitionState;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Owns the state file of one partition. The methods may block, and run under the lock of {@link
 * LogControl}; the public ones take it.
 */
public final class StateSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(StateSnapshots.class);

    private final LogStateMachine log;
    private final StateFile stateFile;
    private final ReentrantLock lock;

    StateSnapshots(LogStateMachine log, StateFile stateFile, ReentrantLock lock) {
        this.log = log;
        this.stateFile = stateFile;
        this.lock = lock;
    }

    /** Writes the state of a log that is about to be closed. */
    void writeLast() {
        write(log.takeSnapshot(true));
    }

    void replace(PartitionState state) throws IOException {
        stateFile.write(state.encode());
    }

    void delete() throws IOException {
        stateFile.delete();
    }

    /** Writes the state file if a snapshot is due and all batches that it covers are durable. */
    public void writeIfDue() {
        lock.lock();
        try {
            write(log.takeSnapshot(false));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Tries to bring the state file up to the offset {@code wanted}. Compaction must not pass the
     * state file's offset, because it may remove transaction markers that a replay from an older
     * snapshot needs; their transactions would then stay open.
     *
     * @return the offset of the state file, which is below {@code wanted} until a newer snapshot is
     *     durable
     */
    public long writeUpTo(long wanted) {
        lock.lock();
        try {
            if (stateFile.offset() < wanted) {
                log.requestSnapshot();
                write(log.takeSnapshot(false));
            }
            return stateFile.offset();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the contents of the state file, or null if there is none. */
    public @Nullable PartitionState read() throws IOException {
        lock.lock();
        try {
            return stateFile.read();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Forgets the aborted transactions with the given markers, which have no batches left. They
     * must leave the state file before the markers are removed. Otherwise a reopening would restore
     * them, and later records of their producers would be treated as aborted.
     */
    public void forget(Set<Long> markerOffsets) throws IOException {
        lock.lock();
        try {
            PartitionState saved = log.forget(markerOffsets) ? stateFile.read() : null;
            if (saved != null && saved.transactions().forget(markerOffsets)) {
                replace(saved);
            }
        } finally {
            lock.unlock();
        }
    }

    private void write(byte @Nullable [] state) {
        if (state == null) {
            return;
        }
        try {
            stateFile.write(state);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write the state file of {}; the next opening will replay more of the"
                            + " log",
                    log,
                    e);
        }
    }
}
