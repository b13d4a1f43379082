// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * An open storage engine, which uses one disk or none.
 *
 * <p>Threading: a single thread, the engine's <em>writer</em>, calls {@link LogStorage#append},
 * {@link #flush} and {@link #force} in rounds. A round consists of appends to any number of logs,
 * then one flush, and then one force if any log in the round requires {@code DISK}. All other
 * methods may be called from any thread, concurrently with the writer. However, a log is truncated
 * or deleted only while no append to it is in progress.
 *
 * <p>Failures: an {@link IOException} from append, flush or force fails every log in that round
 * until the kernel reopens it. The engine must never serve or acknowledge the data of a failed
 * round, unless it finds that data to be durable when the log is reopened.
 */
@ConsumerType
public interface StorageEngine extends AutoCloseable {
    /**
     * Returns the durability levels that this engine supports. The creation of a topic that
     * requires another level is refused.
     */
    Set<Durability> durabilities();

    /** Returns the ids of all existing logs, whether or not they are open. */
    List<LogId> logs() throws IOException;

    /**
     * Opens a log. If it does not exist, creates an empty log that starts at {@code
     * config.startOffset()}.
     *
     * @param leaderEpoch the leader epoch of the caller. Appends have this epoch or a later one
     * @throws IllegalStateException if the log is already open
     */
    LogStorage openLog(LogId id, int leaderEpoch, LogConfig config) throws IOException;

    /**
     * Deletes a closed log. Slices that are still open remain readable. Has no effect if the log
     * does not exist.
     */
    void deleteLog(LogId id) throws IOException;

    /** Writes all data appended so far to the operating system ({@link Durability#OS}). */
    void flush() throws IOException;

    /**
     * Forces all data appended so far to logs with the level {@code DISK} to the device. Calls
     * {@link #flush} first if necessary.
     */
    void force() throws IOException;

    /** Closes all logs. Data that was forced is preserved. */
    @Override
    void close() throws IOException;
}
