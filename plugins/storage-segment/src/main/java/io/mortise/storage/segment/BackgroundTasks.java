// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.storage.segment.file.Checkpoint;
import io.mortise.storage.segment.file.CommitFile;
import io.mortise.storage.segment.file.FrameFile;
import io.mortise.storage.segment.file.PackFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Runs the engine's maintenance off the writer thread: copying from the commit log, packing,
 * sealing, checkpoints, and the release of commit files and packs. One task runs at a time and does
 * a bounded amount of work; it reschedules itself if work remains.
 */
final class BackgroundTasks {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundTasks.class);
    private static final int STEPS = 32;
    private static final long CHECKPOINT_BYTES = 16 << 20;

    private final FileLayer files;
    private final Scheduler scheduler;
    private final SegmentSettings settings;
    private final LogCopier copier;
    private final LogPacker packer;
    private final Packs packs;
    private final SegmentEngine engine;
    private final ConcurrentSkipListMap<Long, SegmentLog> pendingLogs =
            new ConcurrentSkipListMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ReentrantLock running = new ReentrantLock();
    private volatile boolean stopped;
    private volatile boolean due;
    private long checkpointedFile;
    private long sinceCheckpoint;
    private @Nullable Registration periodic;

    BackgroundTasks(
            FileLayer files,
            Scheduler scheduler,
            SegmentSettings settings,
            LogCopier copier,
            LogPacker packer,
            Packs packs,
            SegmentEngine engine) {
        this.files = files;
        this.scheduler = scheduler;
        this.settings = settings;
        this.copier = copier;
        this.packer = packer;
        this.packs = packs;
        this.engine = engine;
    }

    void start() {
        periodic =
                scheduler.repeat(
                        this::periodically, TimeUnit.SECONDS.toNanos(settings.checkpointSeconds()));
    }

    /** Stops background work, and waits for a running task to finish. */
    void stop() {
        stopped = true;
        if (periodic != null) {
            periodic.close();
        }
        running.lock();
        try {
            pendingLogs.clear();
        } finally {
            running.unlock();
        }
    }

    /**
     * Called when a log's round has ended. Schedules work if the log has enough data in the commit
     * log to be copied, or has an extent to seal.
     */
    void roundEnded(SegmentLog log) {
        if (log.rolled || log.overlaidBytes >= settings.ownFileBytes()) {
            log.rolled = false;
            wants(log);
        }
    }

    /**
     * Called on the writer thread when a round is durable. To keep recovery short, schedules a
     * checkpoint after each commit file and after each {@link #CHECKPOINT_BYTES} written to extent
     * files.
     */
    void forced(CommitLog commit, long ownBytes) {
        sinceCheckpoint += ownBytes;
        boolean rolled = commit.currentNumber() != checkpointedFile;
        if (rolled || sinceCheckpoint >= CHECKPOINT_BYTES) {
            checkpointedFile = commit.currentNumber();
            sinceCheckpoint = 0;
            due = true;
        }
        if (due || commit.full()) {
            schedule();
        }
    }

    private void wants(SegmentLog log) {
        if (pendingLogs.put(log.number, log) == null) {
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
            if (!stopped && due) {
                due = false;
                var ignored = checkpointed();
            }
            if (!stopped && step()) {
                schedule();
            }
        } finally {
            running.unlock();
        }
    }

    /** Does a bounded amount of work, and returns true if more remains. */
    private boolean step() {
        int steps = 0;
        for (SegmentLog log : List.copyOf(pendingLogs.values())) {
            if (steps++ == STEPS) {
                return true;
            }
            if (!workOn(log, false)) {
                pendingLogs.remove(log.number);
            }
        }
        return !pendingLogs.isEmpty() || drain();
    }

    private static void warn(SegmentLog log, String what, IOException failure) {
        LOG.warn(
                "Background work failed for {}: {}: {}. No data is lost and the work will be"
                        + " retried; check the disk",
                log.where(),
                what,
                failure.getMessage());
    }

    private boolean workOn(SegmentLog log, boolean draining) {
        try {
            boolean copies =
                    draining
                            || log.overlaidBytes >= settings.ownFileBytes()
                            || copier.holdsBack(log);
            return (copies && copier.copyRun(log)) || sealed(log);
        } catch (IOException failure) {
            warn(log, "cannot copy or seal an extent", failure);
            return false;
        }
    }

    /**
     * Seals one extent, if there is one, and requests a checkpoint, because recovery reads
     * everything after the sealed extents that the checkpoint covers.
     */
    private boolean sealed(SegmentLog log) throws IOException {
        if (!copier.sealOne(log)) {
            return false;
        }
        due = true;
        return true;
    }

    /**
     * Moves the live data out of the oldest commit file if the commit log exceeds its size limit.
     * Returns true if more work remains.
     */
    private boolean drain() {
        CommitFile oldest = engine.toDrain();
        if (oldest == null) {
            return false;
        }
        Predicate<FrameFile> drained = file -> file.order() > 0 && file.order() <= oldest.number();
        if (!packed(drained)) {
            return false;
        }
        int steps = 0;
        boolean left = false;
        for (SegmentLog log : engine.allLogs()) {
            while (LogCopier.holds(log, drained)) {
                if (steps++ == STEPS) {
                    return true;
                }
                if (!workOn(log, true)) {
                    left = true;
                    break;
                }
            }
        }
        return !left && checkpointed() && oldest != engine.toDrain();
    }

    /**
     * Moves the data that small logs have in the matching files to packs. Returns false if that
     * fails.
     */
    private boolean packed(Predicate<FrameFile> files) {
        try {
            packer.pack(engine.allLogs(), files);
            return true;
        } catch (IOException failure) {
            LOG.warn(
                    "Cannot write a file in directory 'packs': {}. No data is lost and the write"
                            + " will be retried; check the disk",
                    failure.getMessage());
            return false;
        }
    }

    /** Rewrites packs that hold mostly dead data, and merges small packs if there are many. */
    private void repack() {
        Set<PackFile> old = packs.toRewrite();
        if (!old.isEmpty()) {
            var ignored = packed(file -> file instanceof PackFile pack && old.contains(pack));
        }
    }

    private void periodically() {
        running.lock();
        try {
            if (!stopped) {
                engine.allLogs().forEach(this::forceAndSeal);
                engine.allLogs().forEach(this::rest);
                checkpointed();
            }
        } finally {
            running.unlock();
        }
    }

    private void rest(SegmentLog log) {
        try {
            engine.rest(log);
        } catch (IOException failure) {
            warn(log, "cannot release the preallocated space of an idle file", failure);
        }
    }

    private void forceAndSeal(SegmentLog log) {
        try {
            copier.forceDirty(log);
            while (copier.sealOne(log)) {
                // Seal every extent that is ready.
            }
        } catch (IOException failure) {
            warn(log, "cannot force or seal an extent", failure);
        }
    }

    /**
     * Copies packed data into extents that have a file, because packs may hold only data of extents
     * without one.
     */
    private void copyPackedData(SegmentLog log) {
        try {
            while (LogCopier.isMixed(log) && copier.copyRun(log)) {
                // Copy one run at a time.
            }
        } catch (IOException failure) {
            warn(log, "cannot copy packed data to an extent file", failure);
        }
    }

    private boolean checkpointed() {
        try {
            repack();
            checkpoint();
            return true;
        } catch (IOException failure) {
            LOG.warn(
                    "Cannot write file 'checkpoint': {}. No data is lost, but commit log files are"
                            + " not released until a retry succeeds; check the disk",
                    failure.getMessage());
            return false;
        }
    }

    /** Forces and seals extents, and writes the final checkpoint. Call it after {@link #stop}. */
    void finish() throws IOException {
        engine.allLogs().forEach(this::forceAndSeal);
        checkpoint();
    }

    /**
     * Writes a checkpoint, then releases the commit files and packs that recovery no longer needs.
     */
    private void checkpoint() throws IOException {
        engine.allLogs().forEach(this::copyPackedData);
        Checkpoint checkpoint = engine.checkpoint();
        checkpoint.write(files);
        engine.release(checkpoint);
        packs.release();
    }
}
