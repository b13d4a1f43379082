// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.storage.segment.CommitLog.Order;
import io.mortise.storage.segment.file.CommitFile;
import io.mortise.storage.segment.file.SharedFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Fills files with zeros in the background, before the writer needs the space: the next commit
 * file, and the extent files of logs with large DISK rounds. One task runs at a time. It is
 * separate from {@link BackgroundTasks}, whose steps may take longer than the writer's remaining
 * space lasts.
 *
 * <p>Forcing a growing file also forces its metadata, which takes about twice as long as
 * overwriting zeros. If the writer wrote the zeros itself, it would delay all logs on the disk.
 * Zeros are written and forced here in steps of 1 MB, so that a round's force does not include
 * them. The operating system may report the loss of a round's bytes to such a force instead of to
 * the round. The failure is therefore recorded under a lock of the extent, and a round checks for
 * it after its own force.
 *
 * <p>Commit files are recycled, but extent files are not. Slices refer to regions of an extent and
 * outlive it, so each file would need a count of its readers, and a pool helps only if retention
 * deletes as fast as producers write. An extent is also not a series of files of doubling size,
 * because each would need an index and a trailer, and retention would proceed in uneven steps.
 */
final class Preallocation {
    private static final Logger LOG = LoggerFactory.getLogger(Preallocation.class);

    /** The free space that must remain above the disk reserve for preallocation to run. */
    private static final long MARGIN = 16 << 20;

    private final FileLayer files;
    private final Scheduler scheduler;
    private final ReentrantLock roundLock;
    private final CommitLog commit;
    private final long reserveBytes;
    private final EngineMetrics metrics;
    private final ConcurrentSkipListMap<Long, SegmentLog> wanting = new ConcurrentSkipListMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ReentrantLock running = new ReentrantLock();
    private volatile boolean stopped;

    Preallocation(
            FileLayer files,
            Scheduler scheduler,
            ReentrantLock roundLock,
            CommitLog commit,
            SegmentSettings settings,
            EngineMetrics metrics) {
        this.files = files;
        this.scheduler = scheduler;
        this.roundLock = roundLock;
        this.commit = commit;
        this.reserveBytes = settings.reserveBytes();
        this.metrics = metrics;
    }

    /**
     * Schedules the preparation of the next commit file if it is needed. Called after writes to the
     * commit log.
     */
    void scheduleIfNeeded() {
        if (commit.nextWanted()) {
            schedule();
        }
    }

    /** Schedules preallocation for a log whose extent file will soon run out of space. */
    void wants(SegmentLog log) {
        if (wanting.put(log.number, log) == null) {
            schedule();
        }
    }

    private void schedule() {
        if (!stopped && scheduled.compareAndSet(false, true)) {
            scheduler.execute(this::run);
        }
    }

    private void run() {
        scheduled.set(false);
        running.lock();
        try {
            if (!stopped) {
                makeOne();
                for (var next = wanting.pollFirstEntry();
                        next != null;
                        next = wanting.pollFirstEntry()) {
                    extend(next.getValue());
                }
            }
        } finally {
            running.unlock();
        }
    }

    /**
     * Preallocates space in the log's active extent file. The copy lock keeps the extents from
     * being changed meanwhile. Like any failed force, a failed force here marks the log as failed.
     */
    private void extend(SegmentLog log) {
        log.copyLock.lock();
        try {
            Extent extent;
            SharedFile file;
            long target;
            log.lock.lock();
            try {
                if (!log.needsPreallocation()) {
                    return;
                }
                extent = log.active();
                file = extent.open(files).retain();
                target = extent.roomAhead(log.extentBytes);
            } finally {
                log.lock.unlock();
            }
            try {
                while (files.usableBytes() >= reserveBytes + MARGIN
                        && extent.preallocateStep(file.file(), target)) {
                    force(log, extent, file.file());
                }
            } finally {
                file.release();
            }
        } catch (IOException failure) {
            LOG.warn(
                    "Cannot preallocate disk space for log {}: {}; check the disk",
                    log.name(),
                    failure.getMessage());
        } finally {
            log.copyLock.unlock();
        }
    }

    private void force(SegmentLog log, Extent extent, StorageFile file) throws IOException {
        extent.backgroundForceLock.lock();
        try {
            file.force();
            metrics.forces().add(1);
        } catch (IOException failure) {
            log.failure = failure;
            throw failure;
        } finally {
            extent.backgroundForceLock.unlock();
        }
    }

    private void makeOne() {
        Order order;
        roundLock.lock();
        try {
            order = commit.order();
        } finally {
            roundLock.unlock();
        }
        if (order != null) {
            offer(order, made(order));
        }
    }

    private void offer(Order order, @Nullable CommitFile made) {
        CommitFile useless;
        roundLock.lock();
        try {
            useless = commit.offer(made, order.bytes());
        } finally {
            roundLock.unlock();
        }
        if (useless != null) {
            delete(List.of(useless));
        }
    }

    private @Nullable CommitFile made(Order order) {
        CommitFile of = order.of();
        try {
            if (of != null) {
                return of.recycle(files, order.number(), order.salt(), order.bytes());
            }
            if (files.usableBytes() < reserveBytes + MARGIN + order.bytes()) {
                return null;
            }
            return CommitFile.create(files, order.number(), order.salt(), order.bytes());
        } catch (IOException failure) {
            LOG.warn(
                    "Cannot preallocate commit log file '{}': {}. The current file grows instead;"
                            + " check the disk",
                    CommitFile.path(order.number()),
                    failure.getMessage());
            deleteName(order.number());
            if (of != null) {
                deleteName(of.number());
            }
            return null;
        }
    }

    /**
     * Deletes commit files that are no longer needed. Recovery skips any that cannot be deleted
     * now.
     */
    void delete(List<CommitFile> gone) {
        if (gone.isEmpty()) {
            return;
        }
        for (CommitFile file : gone) {
            file.shared().release();
            deleteName(file.number());
        }
        try {
            files.forceDirectory(CommitFile.DIRECTORY);
        } catch (IOException failure) {
            LOG.warn(
                    "Cannot force directory '{}': {}. Deleted files may reappear after a crash, and"
                            + " recovery will ignore them; check the disk",
                    CommitFile.DIRECTORY,
                    failure.getMessage());
        }
    }

    private void deleteName(long number) {
        String path = CommitFile.path(number);
        try {
            files.delete(path);
        } catch (IOException failure) {
            LOG.warn(
                    "Cannot delete unused commit log file '{}': {}. It will be deleted at the next"
                            + " start",
                    path,
                    failure.getMessage());
        }
    }

    /** Stops preallocation, and waits for a running task to finish. */
    void stop() {
        running.lock();
        try {
            stopped = true;
        } finally {
            running.unlock();
        }
    }
}
