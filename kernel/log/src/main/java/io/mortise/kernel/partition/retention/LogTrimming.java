// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Removes data from an open log, by advancing its start offset or by replacing a range with its
 * compacted form. Follows the threading rules of {@link LogControl} and changes the log under its
 * lock.
 *
 * <p>In a cluster, the leader decides a new start offset and every replica applies it from an
 * entry. It takes effect for readers at once, and the engine deletes the records when it has forced
 * them and a checkpoint has the offset.
 */
public final class LogTrimming {
    private static final Logger LOG = LoggerFactory.getLogger(LogTrimming.class);

    private static final long ENGINE_RETRY_NANOS = 250_000_000;
    private static final long MAX_THINNING_DELAY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LogStateMachine log;
    private final LogControl control;
    private final RetentionHolds holds;
    private final BacklogHold backlog;
    private final RewriteGate rewrites;
    private final LogId id;
    private final PartitionContext context;
    private final OverdueRecords overdue = new OverdueRecords();
    private final ActiveExtentWatch activeExtent = new ActiveExtentWatch();
    private final AtomicBoolean deletionScheduled = new AtomicBoolean();

    /** The highest start offset in the entries that a replica has applied since it was opened. */
    private volatile long appliedStart;

    /**
     * The start offset in the source of a linked partition. It is not stored: after a restart or a
     * failover, retention deletes nothing until the link has reported it again.
     */
    private volatile long sourceStart;

    /**
     * The input of the last {@link #shrink} that left nothing to do, so that it is not repeated.
     */
    private volatile @Nullable ShrinkInput shrunk;

    private record ShrinkInput(long logStart, long engineStart, long end, long retentionBytes) {}

    /**
     * Creates the trimming of one log.
     *
     * @param partition the partition that is passed to the holders of retention holds
     */
    public LogTrimming(
            Partition partition,
            LogStateMachine log,
            LogControl control,
            PartitionContext context) {
        this.log = log;
        this.control = control;
        this.context = context;
        this.holds = new RetentionHolds(partition, context, this::deleteExpired);
        this.backlog = new BacklogHold(partition, log, context.readers(), this::extents);
        this.rewrites = new RewriteGate(context.clock());
        this.id = log.info().logId();
    }

    public RetentionHolds holds() {
        return holds;
    }

    public BacklogHold backlog() {
        return backlog;
    }

    /**
     * Returns the offset, at most {@code wanted}, below which compaction removes no record that a
     * queue or a backlog reader has pending. Only the leader knows that. The offset may be inside a
     * batch.
     */
    public long compactableBelow(long wanted) {
        if (log.info().topic().internal()) {
            return wanted;
        } else if (!context.readers().areRecovered()) {
            return 0;
        }
        holds.rescue(wanted);
        return backlog.allowed(holds.allowed(wanted));
    }

    /**
     * Returns the start offset, at most {@code wanted}, that spares the backlogs from the default
     * retention.
     *
     * @param chosen the start offset that the topic's chosen limits ask for, which spare nothing
     */
    public long sparingBacklogs(long wanted, long chosen) {
        return wanted <= chosen || !log.info().settings().defaultRetention()
                ? wanted
                : Math.max(chosen, backlog.allowed(wanted));
    }

    public long sourceStart() {
        return sourceStart;
    }

    public void setSourceStart(long offset) {
        sourceStart = offset;
    }

    /** Returns the start offset, at most {@code wanted}, that spares what a link's source has. */
    private long sparingSource(long wanted) {
        return log.info().settings().linkOwner() == null ? wanted : Math.min(wanted, sourceStart);
    }

    public RewriteGate rewrites() {
        return rewrites;
    }

    /**
     * Replaces the offsets from {@code from} (inclusive) to {@code to} (exclusive) with {@code
     * batches}.
     *
     * @param open the log from which the range was read
     * @throws IllegalStateException if that log has since been closed or reopened
     */
    public void replace(LogStorage open, long from, long to, List<ByteBuffer> batches)
            throws IOException {
        rewrite(open, chain -> chain.replace(from, to, batches));
    }

    private interface Rewrite {
        void apply(GenerationChain chain) throws IOException;
    }

    private void rewrite(LogStorage open, Rewrite rewrite) throws IOException {
        control.callExclusively(
                current -> {
                    if (current == null || !open.equals(current)) {
                        throw new IllegalStateException(
                                log
                                        + " was closed or reopened before its batches could be"
                                        + " replaced");
                    }
                    try {
                        rewrite.apply(current);
                    } catch (LogFailedException e) {
                        log.storageFailed(open, e);
                        throw e;
                    }
                    return null;
                });
    }

    /**
     * Permanently deletes the records below {@code offset}.
     *
     * @param done receives a refusal, or null on success; on a single node without tiering, before
     *     this method returns
     */
    public void advanceStart(long offset, Consumer<@Nullable Refusal> done) {
        Replication replication = context.replication();
        if (log.storage() == null) {
            done.accept(log.unavailable());
        } else if (offset <= log.logStartOffset()) {
            done.accept(null);
        } else if (offset > log.highWatermark()) {
            done.accept(beyondHighWatermark(offset));
        } else if (replication == null && log.info().isTiered()) {
            advanceRoot(offset, done);
        } else if (replication == null) {
            done.accept(deleteBelow(offset));
        } else {
            replication
                    .proposeStart(id, offset)
                    .whenComplete(
                            (_, failure) -> done.accept(failure == null ? null : notCommitted()));
        }
    }

    /**
     * The engine of a tiered log may begin later than the log, so the root stores the start offset.
     */
    private void advanceRoot(long offset, Consumer<@Nullable Refusal> done) {
        if (offset > log.writtenOffset()) {
            done.accept(notWritten(offset));
            return;
        }
        context.remoteLogs()
                .commitStart(id, offset)
                .whenCompleteAsync(
                        (_, failure) ->
                                done.accept(
                                        failure == null
                                                ? followRoot()
                                                : new Refusal(
                                                        Reason.METADATA_UNAVAILABLE,
                                                        log.info().label()
                                                                + ": the start offset cannot be"
                                                                + " stored. Try again")),
                        context.scheduler()::execute);
    }

    /** Applies the start offset in the root of a single node's log. */
    @Nullable Refusal followRoot() {
        long start = log.info().remoteRoot().start();
        if (start <= log.logStartOffset()) {
            return null;
        }
        log.startAdvanced(start);
        holds.onStartAdvanced(start);
        return deleteBelow(start);
    }

    private Refusal notWritten(long offset) {
        return new Refusal(
                Reason.BUSY,
                log.info().label()
                        + ": cannot delete the records below offset "
                        + offset
                        + " because some are not written yet. Try again");
    }

    private Refusal beyondHighWatermark(long offset) {
        return new Refusal(
                Reason.OFFSET_OUT_OF_RANGE,
                log.info().label()
                        + ": cannot delete the records below offset "
                        + offset
                        + " because the high watermark is "
                        + log.highWatermark());
    }

    private Refusal notCommitted() {
        return new Refusal(
                Reason.NOT_LEADER,
                log.info().label() + ": this node is no longer the leader. Try again");
    }

    /** Applies a start offset that the cluster has committed. Does not block. */
    public void applyStart(long offset) {
        appliedStart = Math.max(appliedStart, offset);
        if (offset > log.logStartOffset()) {
            log.startAdvanced(offset);
            holds.onStartAdvanced(offset);
            scheduleDeletion();
        }
    }

    /**
     * Returns the start offset that the cluster has committed. The log's own is higher if its
     * engine has lost records.
     */
    public long committedStart() {
        Replication replication = Objects.requireNonNull(context.replication());
        return Math.max(appliedStart, replication.checkpointed(id).start());
    }

    private void scheduleDeletion() {
        if (deletionScheduled.compareAndSet(false, true)) {
            context.scheduler().schedule(this::deleteBelowStart, ENGINE_RETRY_NANOS);
        }
    }

    /** Makes the engine of a replicated log delete the records below the log start offset. */
    public void deleteBelowStart() {
        deletionScheduled.set(false);
        LogStorage open = log.storage();
        long start = log.logStartOffset();
        if (open == null || open.startOffset() >= start) {
            return;
        }
        long deletable =
                Math.min(start, Objects.requireNonNull(context.replication()).deletableEnd(id));
        if (deletable > open.startOffset() && log.durableOffset() >= deletable) {
            deleteBelow(deletable);
        }
        if (deletable < start || log.durableOffset() < deletable) {
            scheduleDeletion();
        }
    }

    /**
     * Applies a thinning that the cluster has committed, in the background. A node that stops
     * before that keeps the batches until retention or a later thinning deletes them.
     */
    public void applyThinning(Replication.Range range, long[] needed) {
        scheduleThinning(range, needed, ENGINE_RETRY_NANOS);
    }

    private void scheduleThinning(Replication.Range range, long[] needed, long delayNanos) {
        context.scheduler().schedule(() -> thin(range, needed, delayNanos), delayNanos);
    }

    private void thin(Replication.Range range, long[] needed, long delayNanos) {
        LogStorage open = log.storage();
        if (open == null || !log.isOpen()) {
            return;
        }
        // The state file must cover the range, or a restart could lose the start of an epoch.
        if (control.snapshots().writeUpTo(range.end()) < range.end() || !rewrites.tryBegin()) {
            scheduleThinning(range, needed, delayNanos);
            return;
        }
        try {
            long start = Math.max(range.start(), log.localStartOffset());
            ExtentThinning.run(this, open, start, range.end(), needed);
        } catch (IOException | RuntimeException e) {
            if (log.isOpen() && log.localStartOffset() < range.end()) {
                if (log.localStartOffset() <= range.start()) {
                    LOG.warn(
                            "Cannot delete acknowledged messages of {} below offset {}; retrying",
                            log,
                            range.end(),
                            e);
                }
                scheduleThinning(range, needed, Math.min(MAX_THINNING_DELAY_NANOS, 2 * delayNanos));
            }
        } finally {
            rewrites.end();
        }
    }

    private @Nullable Refusal deleteBelow(long offset) {
        try {
            return control.callExclusively(
                    open -> open == null ? log.unavailable() : deleteBelow(open, offset));
        } catch (IOException e) {
            LOG.error(
                    "{}: start cannot be advanced to offset {}, so older records may not have been"
                            + " deleted",
                    log,
                    offset,
                    e);
            return new Refusal(
                    Reason.STORAGE_FAILED,
                    log.info().label()
                            + ": cannot delete records; the broker's log shows the cause");
        }
    }

    private @Nullable Refusal deleteBelow(GenerationChain open, long offset) throws IOException {
        if (offset <= open.startOffset()) {
            return null;
        }
        if (offset > log.highWatermark()) {
            return beyondHighWatermark(offset); // the log was reopened meanwhile
        }
        if (offset > open.endOffset()) {
            return notWritten(offset);
        }
        try {
            control.generations().drop(open, offset);
            open.advanceStart(offset);
        } catch (LogFailedException e) {
            log.storageFailed(open, e);
            throw e;
        } finally {
            // The start offset may have advanced even if the call failed.
            log.startAdvanced(open.startOffset());
        }
        holds.onStartAdvanced(offset);
        return null;
    }

    /**
     * Applies the topic's retention, and asks rescuing holds to copy the records that they need.
     */
    public void retain(long nowMillis) {
        long wanted = deleteExpired(nowMillis);
        if (wanted > log.logStartOffset()) {
            holds.rescue(wanted);
        }
    }

    /**
     * Deletes the expired records that no hold protects. Returns the start offset that retention
     * would choose without the holds of queues and backups, or -1 if retention does not apply.
     */
    long deleteExpired(long nowMillis) {
        long wanted = sparingSource(expiredEnd(nowMillis));
        long offset = holds.allowed(wanted);
        if (offset > log.logStartOffset()) {
            LOG.debug("Retention advances the start offset of log {} to {}", id, offset);
            advanceStart(offset, _ -> {});
        }
        return wanted;
    }

    /**
     * Returns the start offset that retention would choose without holds and without a link, or -1
     * if retention does not apply. May block.
     */
    public long expiredEnd(long nowMillis) {
        LogStorage open = log.storage();
        PartitionSettings settings = log.info().settings();
        if (open == null || !settings.delete()) {
            return -1;
        }
        long end = Math.min(log.highWatermark(), open.endOffset());
        List<LogExtent> extents = extents(open);
        long byExtents = Retention.newStart(extents, settings, end, nowMillis);
        long wanted = Math.min(end, Math.max(byExtents, overdue(open, byExtents, end, nowMillis)));
        if (wanted > log.logStartOffset()) {
            wanted =
                    sparingBacklogs(
                            wanted,
                            Retention.newStart(
                                    extents, settings.withChosenRetention(), end, nowMillis));
        }
        return wanted;
    }

    private List<LogExtent> extents() {
        LogStorage open = log.storage();
        return open == null ? List.of() : extents(open);
    }

    /**
     * Returns the engine's extents, after one for all records that are only in the object store.
     */
    private List<LogExtent> extents(LogStorage open) {
        List<LogExtent> local = open.extents();
        long coldEnd = log.info().coldEnd();
        if (coldEnd <= log.logStartOffset()) {
            return local;
        }
        var manifest = log.info().remoteRoot().manifest();
        List<LogExtent> all = new ArrayList<>();
        all.add(
                new LogExtent(
                        log.logStartOffset(), coldEnd, manifest.bytes(), manifest.maxTimestamp()));
        all.addAll(local);
        return all;
    }

    /**
     * Deletes the records of expired objects that no hold protects, and has the others rescued.
     *
     * @param done as for {@link #advanceStart}
     */
    public void expireBelow(long wanted, Consumer<@Nullable Refusal> done) {
        long offset = sparingSource(wanted);
        holds.rescue(offset);
        advanceStart(holds.allowed(offset), done);
    }

    /**
     * Frees space that retention leaves until an extent is full: applies {@code retention.bytes} by
     * batches, and rewrites the first extent without the batches below the start offset. In a
     * cluster the rewrite is local, and follows in a later call. May block.
     */
    public void shrink() throws IOException {
        LogStorage open = log.storage();
        if (open == null) {
            return;
        }
        PartitionSettings settings = log.info().settings();
        long start = log.logStartOffset();
        long end = Math.min(log.highWatermark(), open.endOffset());
        long retentionBytes = settings.delete() ? settings.retentionBytes() : -1;
        var input = new ShrinkInput(start, open.startOffset(), end, retentionBytes);
        if (input.equals(shrunk)) {
            return;
        }
        long wanted =
                retentionBytes < 0 || start < open.startOffset() || start < log.info().coldEnd()
                        ? start
                        : ExtentShrinking.startBySize(open, start, end, retentionBytes);
        if (wanted > start) {
            expireBelow(wanted, _ -> {});
        }
        if (dropDeletedPrefix(open, 0) && wanted == start) {
            shrunk = input;
        }
    }

    /**
     * Rewrites an active extent that fills slowly without the batches that retention has deleted.
     * The rewrite closes the extent, so it copies no batch twice. It changes no readable record, so
     * each replica decides on it alone, at its retention check. May block.
     */
    public void shrinkActiveExtent() {
        LogStorage open = log.storage();
        PartitionSettings settings = log.info().settings();
        if (open == null || !log.isOpen() || !settings.delete() || settings.retentionMillis() < 0) {
            return;
        }
        long start = open.startOffset();
        long nowNanos = context.clock().nanoTime();
        if (!activeExtent.isDue(open.extents(), start, settings.segmentMillis(), nowNanos)) {
            return;
        }
        try {
            if (dropDeletedPrefix(open, ExtentShrinking.MIN_FREED_BYTES)) {
                activeExtent.examined(start);
            }
        } catch (IOException | RuntimeException e) {
            activeExtent.examined(start);
            if (log.isOpen()) {
                LOG.warn(
                        "Cannot free the deleted records of {}; retrying when more are deleted",
                        log,
                        e);
            }
        }
    }

    /** Returns false if a backup or a copy for another node prevents the rewrite for now. */
    private boolean dropDeletedPrefix(LogStorage open, long minBytes) throws IOException {
        ExtentShrinking.Range deleted = ExtentShrinking.deletedPrefix(open, minBytes);
        if (deleted == null) {
            return true;
        }
        if (holds.pinsBelow(open.extents().getFirst().endOffset()) || !rewrites.tryBegin()) {
            return false;
        }
        try {
            rewrite(open, chain -> chain.dropDeleted(deleted.from(), deleted.to()));
        } finally {
            rewrites.end();
        }
        return true;
    }

    private long overdue(LogStorage open, long byExtents, long end, long nowMillis) {
        long start = Math.max(byExtents, log.logStartOffset());
        if (start < log.info().coldEnd()) {
            return -1;
        }
        synchronized (overdue) {
            try {
                return overdue.newStart(open, log.info().settings(), start, end, nowMillis);
            } catch (IOException | RuntimeException e) {
                LOG.debug("Cannot scan log {} for expired records", id, e); // closed or damaged
                return -1;
            }
        }
    }
}
