// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.core;

import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.DiskSpace;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.storage.StorageEngine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether one engine can write to one directory. While the disk is full, {@link Sequencer}
 * refuses the records of clients. No write fails then, so all partitions stay readable and the
 * broker can still store its own state.
 */
public final class DiskGuard {
    /** The advice that every message about a full disk ends with. */
    public static final String REMEDY = "Free space, shorten retention or delete topics";

    private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);
    private static final long MAX_BYTES_BETWEEN_CHECKS = 16 << 20;
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Longer than the longest pause before a failed partition is opened again. */
    private static final long FAILURE_VISIBLE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * The space that a member of a cluster keeps free in addition to the engine's reserve. It
     * covers the Raft log's growth between checkpoints, and the batches that the cluster commits
     * before the leader learns of a full disk.
     */
    private static final long REPLICA_RESERVE_BYTES = 192 << 20;

    private final String engineName;
    private final String directory;
    private final @Nullable DiskSpace space;
    private final @Nullable Replication replication;
    private final Clock clock;
    private final Scheduler scheduler;

    private volatile boolean full;
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile boolean closed;
    private volatile @Nullable Failure failure;
    private volatile @Nullable Failure spaceFailure;

    /** Used only by the writer's thread. */
    private long bytesUntilCheck;

    private record Failure(String cause, long nanos) {}

    DiskGuard(String engineName, StorageEngine engine, String directory, PartitionContext context) {
        this.engineName = engineName;
        this.directory = directory;
        this.space = PluginEngine.ability(engine, DiskSpace.class);
        this.replication = context.replication();
        this.clock = context.clock();
        this.scheduler = context.scheduler();
    }

    public boolean isFull() {
        return full;
    }

    /** Returns the bytes above the reserve at the last check, or 0 if any member refuses writes. */
    long freeBytes() {
        return refusalMessage() == null ? freeBytes : 0;
    }

    /**
     * Returns the message for clients if this disk or that of another member is full, and null
     * otherwise. The message does not name the directory.
     */
    @Nullable String refusalMessage() {
        if (full) {
            return "the disk is full. " + REMEDY;
        }
        return replication == null ? null : replication.fullDisk();
    }

    /** Returns a view of one of the engine's spaces whose failures {@link #recentFailure} shows. */
    public KeyValueSpace monitor(KeyValueSpace keys) {
        return new MonitoredSpace(keys, this);
    }

    /** Records the failure of a space, which a successful round of the writer does not clear. */
    void spaceFailed(IOException cause) {
        spaceFailure = new Failure(String.valueOf(cause.getMessage()), clock.nanoTime());
    }

    /**
     * Describes the last write, or a use of a space, if it failed in the last few seconds;
     * otherwise returns null.
     */
    public @Nullable String recentFailure() {
        String write = describeIfRecent(failure);
        return write != null ? write : describeIfRecent(spaceFailure);
    }

    private @Nullable String describeIfRecent(@Nullable Failure last) {
        return last == null || clock.nanoTime() - last.nanos > FAILURE_VISIBLE_NANOS
                ? null
                : "storage-%s cannot write to %s: %s".formatted(engineName, directory, last.cause);
    }

    public void forgetFailure() {
        failure = null;
    }

    /** Called by the writer after a successful round. */
    void written(long bytes) {
        if (failure != null) {
            failure = null;
        }
        bytesUntilCheck -= bytes;
        if (bytesUntilCheck < 0) {
            // An engine may write each byte twice, and other programs use the disk too.
            bytesUntilCheck = Math.min(MAX_BYTES_BETWEEN_CHECKS, check() / 4);
        }
    }

    /** Called by the writer after a failed round. */
    void failed(Throwable cause) {
        failure = new Failure(String.valueOf(cause.getMessage()), clock.nanoTime());
        check();
    }

    /** Reads the free space, which may block, and returns the bytes above the reserve. */
    public long check() {
        if (space == null || closed) {
            return Long.MAX_VALUE;
        }
        long bytes;
        try {
            bytes = space.bytesAboveReserve() - (replication == null ? 0 : REPLICA_RESERVE_BYTES);
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot read the free space of {}", directory, e);
            return 0;
        }
        freeBytes = bytes;
        update(bytes < 0);
        return bytes;
    }

    private synchronized void update(boolean fullNow) {
        if (fullNow == full) {
            return;
        }
        full = fullNow;
        if (fullNow) {
            LOG.error(
                    "The disk of {} is full, so topics of storage-{} refuse new messages (see its"
                            + " setting reserveBytes). {}",
                    directory,
                    engineName,
                    REMEDY);
            scheduler.schedule(this::recheck, RECHECK_NANOS);
        } else {
            LOG.info(
                    "The disk of {} has free space again, and new messages are accepted",
                    directory);
        }
    }

    private void recheck() {
        check();
        if (full && !closed) {
            scheduler.schedule(this::recheck, RECHECK_NANOS);
        }
    }

    void close() {
        closed = true;
    }
}
