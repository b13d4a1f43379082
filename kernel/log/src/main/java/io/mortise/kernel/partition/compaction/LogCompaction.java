// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.compaction;

import io.mortise.kernel.compaction.BatchFilter;
import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.compaction.KeyOffsets;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.retention.LogTrimming;
import io.mortise.kernel.partition.settings.CompactionSettings;
import io.mortise.spi.LogId;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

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
     * How long the ring may still serve records that were compacted away. Compaction may reach the
     * end of the log, and a reader that is only moments behind must see every record.
     */
    private static final long MAX_CACHE_GRACE_MILLIS = 30_000;

    /** A replica that has restarted learns the leader's progress within this time. */
    private static final long ANNOUNCEMENT_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final LogStateMachine log;
    private final LogControl control;
    private final LogTrimming trimming;
    private final PartitionContext context;
    private final LogId id;
    private final SmallFile file;
    private @Nullable CompactionPoint point;
    private final ActiveExtent activeExtent = new ActiveExtent();

    /** The offset below which a leader has compacted this log, as far as this replica knows. */
    private final AtomicLong leadersEnd = new AtomicLong();

    private long announcedEnd;
    private long announcedAtMillis;

    /** The offset that {@link #catchUp} waits for, or -1 until it is called. */
    private long requiredEnd = -1;

    /**
     * True if the compacted range may have tombstones without a horizon, which were kept for the
     * object store.
     */
    private boolean keptTombstones;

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
        keptTombstones = found != null && log.info().isTiered();
        point = found == null ? CompactionPoint.none(storage.startOffset()) : found;
    }

    /**
     * Has this replica compacted as far as any other one may have been at the first call. Those may
     * have dropped tombstones while the store had no records, so an upload of the deleted values
     * would revive them.
     *
     * @return true when that is done
     */
    public synchronized boolean catchUp(long nowMillis) throws IOException {
        CompactionSettings settings = log.info().settings().compact();
        LogStorage storage = log.storage();
        CompactionPoint known = point;
        if (settings == null || storage == null || known == null) {
            return settings == null;
        }
        CompactionPoint now = known.after(log.localStartOffset());
        if (requiredEnd < 0) {
            long stable = log.lastStableOffset();
            long end = CompactionPlan.of(storage.extents(), now, settings, stable, nowMillis).end();
            // The extents of other replicas end elsewhere.
            while (end < stable) {
                try (var slice = storage.read(end, stable, 1)) {
                    if (slice.sizeInBytes() == 0
                            || ActiveExtent.firstTimestamp(slice)
                                    > nowMillis - settings.minLagMillis()) {
                        break;
                    }
                    end = slice.nextOffset();
                }
            }
            requiredEnd = end;
        }
        return now.end() >= requiredEnd;
    }

    /** Has the next {@link #catchUp} count as the first. */
    public synchronized void restartCatchUp() {
        requiredEnd = -1;
    }

    /** The object store may have the values that a local tombstone deletes. */
    private boolean keepsTombstones() {
        return log.info().needsPacks()
                || (log.info().isTiered() && !log.info().remoteRoot().isLocalOnly());
    }

    /** Returns the plan of the compaction that is due, or null if none is. */
    public synchronized @Nullable CompactionPlan due(long nowMillis) {
        if (!keepsTombstones()) {
            requiredEnd = -1;
        }
        CompactionSettings settings = log.info().settings().compact();
        LogStorage storage = log.storage();
        CompactionPoint known = point;
        if (settings == null || storage == null || known == null || storage.equals(failed)) {
            return null;
        }
        CompactionPoint now = known.after(log.localStartOffset());
        long stable = log.compactableEnd();
        if (stable < now.end()) {
            return null;
        }
        try {
            announce(now, nowMillis);
            if (now.end() < requiredEnd
                    && requiredEnd <= stable
                    && unheldEnd(storage, now, requiredEnd) == requiredEnd) {
                return new CompactionPlan(now.end(), requiredEnd, 1);
            }
            CompactionPlan plan =
                    planIfDue(
                            storage,
                            now,
                            settings,
                            closedEnd(storage, now, settings, stable, nowMillis),
                            nowMillis);
            long end = plan == null ? -1 : unheldEnd(storage, now, plan.end());
            return plan == null || end == plan.end()
                    ? plan
                    : planIfDue(storage, now, settings, end, nowMillis);
        } catch (IOException | RuntimeException e) {
            onFailure(storage, now.start(), e);
            return null;
        }
    }

    private @Nullable CompactionPlan planIfDue(
            LogStorage storage,
            CompactionPoint now,
            CompactionSettings settings,
            long end,
            long nowMillis)
            throws IOException {
        CompactionPlan plan = CompactionPlan.of(storage.extents(), now, settings, end, nowMillis);
        boolean released = keptTombstones && !keepsTombstones() && now.end() > now.start();
        return released || due(plan, now, settings, storage, nowMillis) ? plan : null;
    }

    /**
     * Returns the end of the records that are old enough. The broker's own logs have no readers
     * that need every value, and a follower goes as far as its leader, which alone knows the
     * readers.
     */
    private long closedEnd(
            LogStorage storage,
            CompactionPoint now,
            CompactionSettings settings,
            long stable,
            long nowMillis)
            throws IOException {
        Replication replication = context.replication();
        if (log.info().topic().internal()) {
            return stable;
        } else if (replication != null && follows() && replication.announcesCompactions()) {
            return batchStart(storage, now, Math.min(stable, leadersEnd.get()));
        }
        return activeExtent.compactableEnd(storage, settings, now.end(), stable, nowMillis);
    }

    /** Returns the offset, at most {@code end}, below which no reader has a record pending. */
    private long unheldEnd(LogStorage storage, CompactionPoint now, long end) throws IOException {
        long unheld = follows() || end <= now.end() ? end : trimming.compactableBelow(end);
        return unheld == end ? end : batchStart(storage, now, unheld);
    }

    /** Returns the start of the batch that has an offset, but at least the compaction point. */
    private long batchStart(LogStorage storage, CompactionPoint now, long offset)
            throws IOException {
        if (offset <= now.end() || offset >= storage.endOffset()) {
            return Math.max(offset, now.end());
        }
        try (LogSlice slice = storage.read(offset, storage.endOffset(), 1)) {
            return slice.sizeInBytes() == 0
                    ? offset
                    : Math.clamp(slice.baseOffset(), now.end(), offset);
        }
    }

    private boolean follows() {
        Replication replication = context.replication();
        return replication != null && replication.term() == Replication.NO_TERM;
    }

    /** Tells the followers how far this leader has compacted a client's topic. */
    private void announce(CompactionPoint reached, long nowMillis) {
        Replication replication = context.replication();
        boolean due =
                reached.end() > announcedEnd || nowMillis - announcedAtMillis > ANNOUNCEMENT_MILLIS;
        if (due
                && reached.end() > reached.start()
                && replication != null
                && !follows()
                && !log.info().topic().internal()
                && replication.announcesCompactions()) {
            announcedEnd = reached.end();
            announcedAtMillis = nowMillis;
            replication.proposeCompaction(id, reached.end());
        }
    }

    /** Applies a leader's announcement that it has compacted below an offset. Does not block. */
    public void leaderCompacted(long end) {
        leadersEnd.accumulateAndGet(end, Math::max);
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
            return slice.sizeInBytes() > 0
                    && ActiveExtent.firstTimestamp(slice) < nowMillis - settings.maxLagMillis();
        }
    }

    /**
     * Runs a planned compaction.
     *
     * @return false if the compaction must wait for the state file (see {@link
     *     LogControl#snapshots}) or for a copy of the log
     */
    public boolean run(CompactionPlan plan, long nowMillis) {
        CompactionSettings settings = log.info().settings().compact();
        LogStorage storage = log.storage();
        if (settings == null || storage == null) {
            return true;
        }
        CompactionPlan known = plan.upTo(control.snapshots().writeUpTo(plan.end()));
        if (known == null || !trimming.rewrites().tryBegin()) {
            return false;
        }
        long start = Math.min(plan.dirtyFrom(), log.localStartOffset());
        try {
            var keys = new KeyOffsets(context.options().compactionMapBytes());
            var run = new CompactionRun(log, control, trimming, storage, context, keys, nowMillis);
            boolean keeps = keepsTombstones();
            CompactionPoint reached =
                    run.compact(
                            known,
                            keeps ? BatchFilter.KEEP_TOMBSTONES : settings.deleteRetentionMillis());
            done(reached, keeps);
            long graceMillis = Math.min(settings.maxLagMillis(), MAX_CACHE_GRACE_MILLIS);
            context.scheduler()
                    .schedule(
                            () -> log.invalidateCache(storage, reached.end()),
                            TimeUnit.MILLISECONDS.toNanos(graceMillis));
        } catch (IOException | RuntimeException e) {
            onFailure(storage, start, e);
        } finally {
            trimming.rewrites().end();
        }
        return true;
    }

    private synchronized void done(CompactionPoint reached, boolean kept) throws IOException {
        keptTombstones = kept;
        point = reached;
        file.write(reached.encode());
        announce(reached, context.clock().wallMillis());
        context.metrics().compactions.add(1);
    }

    private synchronized void onFailure(LogStorage storage, long start, Exception why) {
        if (storage.equals(log.storage()) && log.localStartOffset() <= start) {
            failed = storage;
            LOG.error(
                    "{}: not compacted until it is opened again, because a compaction failed",
                    log,
                    why);
        } else {
            LOG.debug(
                    "Compaction of log {} stopped because the log was closed or trimmed", id, why);
        }
    }
}
