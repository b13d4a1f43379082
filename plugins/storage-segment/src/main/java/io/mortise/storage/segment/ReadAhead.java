// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.LogSlice;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Verifies the blocks that follow a large read, while the reader processes its batches. Its next
 * read then waits neither for the disk nor for checksums. Nothing is buffered: the bytes stay in
 * the page cache. Thread-safe.
 */
final class ReadAhead {
    private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);

    /** The operating system's read-ahead suffices for smaller reads. */
    static final int MIN_BYTES = 256 << 10;

    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_LOGS = 16;

    /** A read that is scheduled, or that is running while its lock is held. */
    private record Task(long offset, ReentrantLock running) {
        void awaitIfRunning() {
            running.lock();
            try {
                // Acquiring the lock is enough: its previous holder has finished.
            } finally {
                running.unlock();
            }
        }
    }

    private final LogReader reader;
    private final Scheduler scheduler;
    private final ConcurrentHashMap<SegmentLog, Task> tasks = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    ReadAhead(LogReader reader, Scheduler scheduler) {
        this.reader = reader;
        this.scheduler = scheduler;
    }

    /** Waits if the blocks at {@code offset} are being verified, so that this happens once. */
    void beforeRead(SegmentLog log, long offset) {
        Task task = tasks.get(log);
        if (task != null && task.offset() == offset) {
            task.awaitIfRunning();
        }
    }

    /** Schedules the read that follows {@code slice}, if it would need file I/O. Never blocks. */
    void afterRead(SegmentLog log, LogSlice slice, long limit, int maxBytes) {
        long offset = slice.nextOffset();
        if (slice.sizeInBytes() < MIN_BYTES
                || !(slice.parts().getFirst() instanceof LogSlice.Region)
                || offset >= limit
                || tasks.size() >= MAX_LOGS) {
            return;
        }
        int bytes = Math.min(maxBytes, MAX_BYTES);
        LogSlice ready = ReadyBlocks.read(log, offset, limit, bytes);
        if (ready != null) {
            ready.close();
            return;
        }
        var task = new Task(offset, new ReentrantLock());
        if (tasks.putIfAbsent(log, task) != null) {
            return;
        }
        try {
            scheduler.execute(() -> run(log, task, limit, bytes));
        } catch (IllegalStateException pluginStopped) {
            tasks.remove(log, task);
        }
    }

    private void run(SegmentLog log, Task task, long limit, int bytes) {
        task.running().lock();
        try {
            if (!stopped && task.equals(tasks.get(log))) {
                reader.read(log, task.offset(), limit, bytes).close();
            }
        } catch (IOException | IllegalStateException e) {
            // A reader that gets there has the same failure, and reports it.
            LOG.debug("Cannot read ahead in {} at offset {}", log.where(), task.offset(), e);
        } finally {
            tasks.remove(log, task);
            task.running().unlock();
        }
    }

    /** Drops the log's task, or waits for it if it is running. */
    void cancel(SegmentLog log) {
        Task task = tasks.remove(log);
        if (task != null) {
            task.awaitIfRunning();
        }
    }

    /** Waits for the running tasks. No file is opened afterwards. */
    void stop() {
        stopped = true;
        tasks.keySet().forEach(this::cancel);
    }
}
