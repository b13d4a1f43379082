// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.compaction;

import io.mortise.kernel.compaction.KeyOffsets;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.partition.retention.LogTrimming;
import io.mortise.kernel.partition.settings.CompactionSettings;
import io.mortise.spi.LogId;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Decides when one log needs key compaction and tracks the progress. The progress is stored in one
 * of the {@link PartitionFiles}, with the suffix {@code .compaction} and the magic {@code MPCP}.
 * The methods may block, and only one thread at a time may compact.
 */
public final class LogCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);
    private static final int MAGIC = 0x4D504350;
    private static final int VERSION = 1;

    /**
     * How long the ring may still serve records that were compacted away. Compaction reaches the
     * end of the log, and a reader that is only moments behind must see every record.
     */
    private static final long MAX_CACHE_GRACE_MILLIS = 30_000;

    private final LogStateMachine log;
    private final LogControl control;
    private final LogTrimming trimming;
    private final PartitionContext context;
    private final LogId id;
    private final SmallFile file;
    private @Nullable CompactionPoint point;

    /**
     * The open log whose compaction failed. Compaction is not retried until the log is reopened.
     */
    private @Nullable LogStorage failed;

    public LogCompaction(
            LogStateMachine log,
            LogControl control,
            LogTrimming trimming,
            PartitionContext context) {
        this.log = log;
        this.control = control;
        this.trimming = trimming;
        this.context = context;
        this.id = log.info().logId();
        this.file = PartitionFiles.file(context.files(), id, ".compaction", MAGIC, VERSION);
    }

    /** Deletes the compaction point after the log was deleted. */
    public void deleted() throws IOException {
        file.delete();
    }

    /**
     * Loads the compaction point after the log was opened. A point beyond the log's end refers to
     * data that no longer exists and is discarded.
     */
    public synchronized void opened(LogStorage storage) throws IOException {
        var body = file.read();
        CompactionPoint found = body == null ? null : CompactionPoint.decode(body);
        if (found != null && found.end() > storage.endOffset()) {
            file.delete();
            found = null;
        }
        point = found == null ? CompactionPoint.none(storage.startOffset()) : found;
    }

    /** Returns the plan of the compaction that is due, or null if none is. */
    public synchronized @Nullable CompactionPlan due(long nowMillis) {
        CompactionSettings settings = log.info().settings().compact();
        LogStorage storage = log.storage();
        CompactionPoint known = point;
        if (settings == null || storage == null || known == null || storage.equals(failed)) {
            return null;
        }
        CompactionPoint now = known.after(log.logStartOffset());
        long stable = log.compactableEnd();
        if (stable < now.end()) {
            return null;
        }
        try {
            CompactionPlan plan =
                    CompactionPlan.of(storage.extents(), now, settings, stable, nowMillis);
            return due(plan, now, settings, storage, nowMillis) ? plan : null;
        } catch (IOException | RuntimeException e) {
            onFailure(storage, e);
            return null;
        }
    }

    private static boolean due(
            CompactionPlan plan,
            CompactionPoint now,
            CompactionSettings settings,
            LogStorage storage,
            long nowMillis)
            throws IOException {
        boolean waited = now.lastHorizonMillis() >= 0 && now.lastHorizonMillis() <= nowMillis;
        if (waited || plan.end() == plan.dirtyFrom()) {
            return waited;
        }
        return plan.dirtyRatio() > settings.minDirtyRatio()
                || tooOld(plan, settings, storage, nowMillis);
    }

    private static boolean tooOld(
            CompactionPlan plan, CompactionSettings settings, LogStorage storage, long nowMillis)
            throws IOException {
        if (settings.maxLagMillis() >= nowMillis) {
            return false;
        }
        try (var slice = storage.read(plan.dirtyFrom(), plan.end(), 1)) {
            if (slice.sizeInBytes() == 0) {
                return false;
            }
            var first = SliceBytes.of(slice.parts().getFirst());
            long oldest = BatchHeader.maxTimestamp(first, first.position());
            return oldest < nowMillis - settings.maxLagMillis();
        }
    }

    /**
     * Runs a planned compaction.
     *
     * @return false if the compaction must wait for the state file (see {@link
     *     LogControl#snapshotUpTo}) or for a copy of the log
     */
    public boolean run(CompactionPlan plan, long nowMillis) {
        CompactionSettings settings = log.info().settings().compact();
        LogStorage storage = log.storage();
        if (settings == null || storage == null) {
            return true;
        }
        CompactionPlan known = plan.upTo(control.snapshotUpTo(plan.end()));
        if (known == null || !trimming.rewrites().tryBegin()) {
            return false;
        }
        try {
            var keys = new KeyOffsets(context.options().compactionMapBytes());
            var run = new CompactionRun(log, control, trimming, storage, context, keys, nowMillis);
            CompactionPoint reached = run.compact(known, settings.deleteRetentionMillis());
            done(reached);
            long graceMillis = Math.min(settings.maxLagMillis(), MAX_CACHE_GRACE_MILLIS);
            context.scheduler()
                    .schedule(
                            () -> log.invalidateCache(storage, reached.end()),
                            TimeUnit.MILLISECONDS.toNanos(graceMillis));
        } catch (IOException | RuntimeException e) {
            onFailure(storage, e);
        } finally {
            trimming.rewrites().end();
        }
        return true;
    }

    private synchronized void done(CompactionPoint reached) throws IOException {
        point = reached;
        file.write(reached.encode());
        context.metrics().compactions.add(1);
    }

    private synchronized void onFailure(LogStorage storage, Exception why) {
        if (storage.equals(log.storage())) {
            failed = storage;
            LOG.error(
                    "{}: not compacted until it is opened again, because a compaction failed",
                    log,
                    why);
        } else {
            LOG.debug("Compaction of log {} stopped because the log was closed", id, why);
        }
    }
}
