// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.LogId;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.OffsetOutOfRangeException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletionStage;

/**
 * The cluster's services for the logs of one of its members. A replicated log takes batches in the
 * order sequenced, proposed, committed, written, forced, so its storage engine only ever receives
 * committed batches. The methods are thread-safe and do not block.
 */
public interface Replication {
    /** The result of {@link #term} on a node that is not the leader. */
    long NO_TERM = -1;

    /** The offsets of a log, from {@code start} (inclusive) to {@code end} (exclusive). */
    record Range(long start, long end) {
        public static final Range EMPTY = new Range(0, 0);
    }

    /** Returns the term in which this node is the leader, or {@link #NO_TERM}. */
    long term();

    /** Returns the range of a log in the checkpoint from which this node applies entries. */
    Range checkpointed(LogId id);

    /**
     * Returns the start offset of a log in the newest checkpoint. The engine keeps the records from
     * there on, so that the next opening can tell a loss from a deletion.
     */
    long deletableEnd(LogId id);

    /** Returns true if this node copies its logs from another one, which keeps them closed. */
    boolean isCopying();

    /** Reports a log that lacks committed records, and stays closed until they are copied. */
    void incomplete(String why);

    /** Called when a log has sequenced batches that are waiting to be proposed. */
    void batchesSequenced();

    /**
     * Proposes a new start offset for all replicas of a log.
     *
     * @return a stage that completes when this node has applied the offset, or fails with a {@link
     *     io.mortise.spi.RefusedException} if the outcome is unknown
     */
    CompletionStage<Void> proposeStart(LogId id, long offset);

    /** Proposes that all replicas keep only those batches of a range that have a needed offset. */
    void proposeThinning(LogId id, Range range, long[] needed);

    /** Returns true if all members understand {@link #proposeCompaction}. */
    boolean announcesCompactions();

    /** Proposes that all replicas may compact a log below an offset. */
    void proposeCompaction(LogId id, long end);

    /** Returns the message for clients if a member of the cluster has a full disk, or null. */
    @Nullable String fullDisk();

    /** Returns the message for clients if an engine is full on another member, or null. */
    @Nullable String fullEngine(String engine);

    /** Reports a log whose committed batches the engine has failed to write. */
    void writeFailed(LogId id);

    /** Returns true if a log was part of a failed round before this node reopened. */
    boolean isSuspect(LogId id);

    /**
     * Returns true if a log stays closed, because several members cannot write it. Its committed
     * batches remain in the group's log.
     */
    boolean isSuspended(LogId id);

    /**
     * Reports damage before any reader learns of it. A leader must stop proposing at once, because
     * readers skip the range and would replicate the deletions that follow from its loss.
     */
    void damaged(DamagedRange range);

    /**
     * Reports a failed read as damage, unless its cause says nothing about the stored data: a
     * closed file, an interrupt, or a lack of file handles or memory.
     *
     * @return true if it was reported
     */
    default boolean readFailed(LogId id, long offset, Exception failure) {
        if (!(failure instanceof IOException)
                || failure instanceof OffsetOutOfRangeException
                || failure instanceof LogFailedException) {
            return false;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ClosedChannelException
                    || cause instanceof InterruptedIOException
                    || cause instanceof OutOfMemoryError
                    || String.valueOf(cause.getMessage()).contains("Too many open files")) {
                return false;
            }
        }
        damaged(new DamagedRange(id, offset, offset + 1, ""));
        return true;
    }

    /**
     * Reports that a log can no longer follow the cluster. The node leaves the group and reopens
     * all its logs, because a replica is either complete or out of the group.
     */
    void failed(String why);
}
