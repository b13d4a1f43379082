// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.kernel.record.UnwatchedReads;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogStorage;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The implementation of a partition that the rest of the broker uses. {@link Sequencer} appends to
 * the ring in memory, and the engine's writer takes the batches from there through {@link
 * LogRounds}. {@link LogControl} handles opening, closing and the other lifecycle operations that
 * may block.
 */
final class PartitionLog implements TransactionalPartition, ReclaimablePartition, UnwatchedReads {
    private final PartitionContext context;
    private final Topic topic;
    private final LogId id;
    private final LogStatus status;
    private final LogRounds rounds;
    private final LogLeadership leadership;
    private final Sequencer sequencer;
    private final LogControl control;
    private final LogTrimming trimming;
    private final LogReads reads;
    private final LogCompaction compaction;
    private final RetentionHolds holds;
    private final AdvanceListeners listeners = new AdvanceListeners(this);
    private final ReentrantLock placing = new ReentrantLock();
    private volatile @Nullable Runnable readWatcher;
    private volatile PartitionSettings settings;
    private volatile @Nullable String directoryId;

    PartitionLog(
            PartitionContext context,
            Topic topic,
            LogId id,
            PartitionSettings settings,
            int leaderEpoch) {
        this.context = context;
        this.topic = topic;
        this.id = id;
        this.settings = settings;
        this.status = new LogStatus(id, label(), context, leaderEpoch);
        this.rounds = new LogRounds(this, context);
        this.leadership = new LogLeadership(this);
        this.sequencer = new Sequencer(this, context);
        this.reads = new LogReads(this, context);
        this.compaction = new LogCompaction(this, context);
        this.holds = new RetentionHolds(this, context);
        this.control = new LogControl(this, context);
        this.trimming = new LogTrimming(this);
    }

    // Identity and state.

    /** Names the partition in messages for clients and operators. */
    String label() {
        return "topic '" + topic.name() + "' partition " + id.partition();
    }

    Refusal cannotWrite(String cause) {
        return new Refusal(Reason.STORAGE_UNAVAILABLE, label() + " cannot be written: " + cause);
    }

    @Override
    public Topic topic() {
        return topic;
    }

    @Override
    public int index() {
        return id.partition();
    }

    @Override
    public LogId logId() {
        return id;
    }

    @Override
    public int leaderEpoch() {
        return status.leaderEpoch;
    }

    @Override
    public long logStartOffset() {
        return status.logStart;
    }

    @Override
    public long highWatermark() {
        return status.highWatermark;
    }

    @Override
    public long logEndOffset() {
        return status.logEnd;
    }

    @Override
    public long sizeInBytes() {
        LogStorage open = storage();
        return open == null ? 0 : bytes(open);
    }

    @Override
    public long maxTimestampMillis() {
        LogStorage open = storage();
        return open == null
                ? -1
                : open.extents().stream().mapToLong(LogExtent::maxTimestampMillis).max().orElse(-1);
    }

    private static long bytes(LogStorage open) {
        long size = 0;
        for (LogExtent extent : open.extents()) {
            size += extent.sizeBytes();
        }
        return size;
    }

    @Override
    public List<Generation> generations() {
        return status.storage instanceof GenerationChain chain
                ? chain.links().stream().map(PartitionLog::shown).toList()
                : List.of();
    }

    private static Generation shown(GenerationChain.Link link) {
        return new Generation(
                link.generation().number(),
                link.generation().engine(),
                link.log().startOffset(),
                link.log().endOffset(),
                bytes(link.log()));
    }

    /** Returns the number of bytes that one engine stores for this partition. */
    long sizeInBytes(String engine) {
        return generations().stream()
                .filter(it -> it.engine().equals(engine))
                .mapToLong(Generation::sizeInBytes)
                .sum();
    }

    LogStatus status() {
        return status;
    }

    LogRounds rounds() {
        return rounds;
    }

    LogLeadership leadership() {
        return leadership;
    }

    @Override
    public long lastStableOffset() {
        return status.lastStable;
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(long from, long to) {
        return status.abortedTransactions(from, to);
    }

    LogCompaction compaction() {
        return compaction;
    }

    RetentionHolds holds() {
        return holds;
    }

    LogControl control() {
        return control;
    }

    LogTrimming trimming() {
        return trimming;
    }

    PartitionSettings settings() {
        return settings;
    }

    void configure(PartitionSettings changed) {
        settings = changed;
    }

    /**
     * Returns the id of the directory that stores the partition, or null until it is determined.
     */
    @Nullable String directoryId() {
        return directoryId;
    }

    /** Determines the directory that stores the partition and returns its id. May block. */
    String place(
            Placements placements,
            List<io.mortise.kernel.partition.Generation> of,
            HostedEngine primary)
            throws IOException {
        placing.lock();
        try {
            String at = placements.place(this, of, primary);
            if (primary.onDisk() || directoryId == null) {
                directoryId = at;
            }
            return at;
        } finally {
            placing.unlock();
        }
    }

    /** Returns the open log, or null while there is none. */
    @Nullable LogStorage storage() {
        return status.storage;
    }

    /** Returns the refusal that requests receive while there is no open log. */
    Refusal unavailable() {
        return status.unavailable;
    }

    // Appending.

    @Override
    public boolean append(
            ByteBuf batches,
            int expectedLeaderEpoch,
            Origin origin,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement placement) {
        Refusal refusal = AppendCheck.refusal(batches, origin, settings);
        if (refusal != null) {
            context.metrics().refused(refusal.reason());
            return placement.refused(refusal);
        }
        sequencer.append(batches, null, expectedLeaderEpoch, level, executor, callback, placement);
        return count(placement, batches);
    }

    @Override
    public @Nullable String fullDisk() {
        EngineWriter writer = status.writer;
        return writer != null && writer.disk().isFull() ? writer.disk().fullMessage() : null;
    }

    @Override
    public int maxPayloadBytes() {
        return settings.maxPayloadBytes();
    }

    @Override
    public AppendResult endTransaction(
            TransactionMarker marker,
            int transactionVersion,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback) {
        ByteBuf batch = marker.batch(context.clock().wallMillis());
        var placement = new Placement();
        sequencer.append(
                batch,
                new Sequencer.MarkerAppend(marker, transactionVersion),
                expectedLeaderEpoch,
                level,
                executor,
                callback,
                placement);
        count(placement, batch);
        return placement.result();
    }

    @Override
    public AppendResult endTransaction(
            TransactionEnd end,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback) {
        var marker =
                new TransactionMarker(
                        end.producerId(),
                        end.producerEpoch(),
                        end.commit(),
                        end.coordinatorEpoch());
        return endTransaction(
                marker, end.transactionVersion(), expectedLeaderEpoch, level, executor, callback);
    }

    @Override
    public List<Producer> producers() {
        return status.producers();
    }

    private boolean count(Placement placement, ByteBuf batches) {
        Refusal refusal = placement.refusal();
        if (refusal != null) {
            context.metrics().refused(refusal.reason());
        } else if (placement.duplicate()) {
            context.metrics().duplicates.add(1);
        } else {
            context.metrics().appends.add(1);
            context.metrics().appendedBytes.add(batches.readableBytes());
        }
        return refusal == null;
    }

    @Override
    public void onCapacity(Executor executor, Runnable task) {
        context.memory().awaitCapacity(executor, task);
    }

    // Reading.

    @Override
    public @Nullable FetchedBatches readCached(long offset, int maxBytes, Visibility visibility) {
        reportRead();
        return peekCached(offset, maxBytes, visibility);
    }

    private void reportRead() {
        Runnable watcher = readWatcher;
        if (watcher != null) {
            watcher.run();
        }
    }

    @Override
    public void watchReads(@Nullable Runnable watcher) {
        readWatcher = watcher;
    }

    @Override
    public @Nullable FetchedBatches peekCached(long offset, int maxBytes, Visibility visibility) {
        if (status.storage == null) {
            return null;
        }
        long end = visibleEnd(visibility);
        if (offset >= end) {
            return offset <= status.logEnd ? new EmptyBatches(offset) : null;
        }
        if (offset < status.logStart || offset < status.staleBelow) {
            return null;
        }
        return CachedBatches.read(status.ring.chunks(), offset, end, maxBytes);
    }

    long visibleEnd(Visibility visibility) {
        return switch (visibility) {
            case COMMITTED -> status.highWatermark;
            case STABLE -> status.lastStable;
            case SEQUENCED -> status.logEnd;
        };
    }

    @Override
    public void read(
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback) {
        reportRead();
        peek(offset, maxBytes, visibility, executor, callback);
    }

    @Override
    public void peek(
            long offset, int maxBytes, Visibility sees, Executor executor, ReadCallback callback) {
        reads.read(offset, maxBytes, sees, executor, callback);
    }

    @Override
    public long readableAfter(long offset) {
        return context.damage().after(id, offset);
    }

    @Override
    public void offsetForTimestamp(
            long timestampMillis, Executor executor, TimestampCallback callback) {
        reads.offsetForTimestamp(timestampMillis, executor, callback);
    }

    @Override
    public void offsetOfMaxTimestamp(Executor executor, TimestampCallback callback) {
        reads.offsetOfMaxTimestamp(executor, callback);
    }

    @Override
    public EpochEnd endOffsetOf(int epoch) {
        return status.endOf(epoch);
    }

    @Override
    public void advanceStart(long offset, Executor executor, AppendCallback callback) {
        context.scheduler()
                .execute(
                        () -> {
                            Refusal refusal = trimming.advanceStart(offset);
                            ForeignExecutors.on(executor, () -> callback.completed(refusal));
                        });
    }

    @Override
    public List<LogExtent> closedExtents() {
        LogStorage open = storage();
        List<LogExtent> all = open == null ? List.of() : open.extents();
        return all.subList(0, Math.max(0, all.size() - 1));
    }

    @Override
    public void reclaimBelow(long offset) {
        long allowed = Math.min(holds.allowed(offset), status.compactableEnd());
        if (!holds.pinsBelow(allowed)) {
            trimming.advanceStart(allowed);
        }
    }

    @Override
    public boolean reclaimWithin(LogExtent extent, long[] needed) throws IOException {
        LogStorage open = storage();
        if (open == null || holds.pinsBelow(extent.endOffset())) {
            return false;
        }
        long start = Math.max(extent.baseOffset(), logStartOffset());
        ExtentThinning.run(this, open, start, extent.endOffset(), needed);
        return true;
    }

    /** Advances the log start offset and notifies listeners after records were deleted. */
    void startAdvanced(long offset) {
        status.startAdvanced(offset);
        moved();
    }

    /** Called when an engine has deleted a generation's records below an offset to free space. */
    void trimmed(int generation, long offset) {
        if (status.storage instanceof GenerationChain chain
                && chain.links().getFirst().generation().number() != generation) {
            // An older generation still determines the partition's start offset.
            return;
        }
        context.metrics().trimmedOffsets.add(Math.max(0, offset - logStartOffset()));
        startAdvanced(offset);
        holds.passed(offset);
    }

    @Override
    public RetentionHold hold(
            long offset, RetentionHold.Policy policy, RetentionHold.Holder holder) {
        return holds.add(offset, policy, holder);
    }

    /**
     * Notifies listeners that an offset or the leadership has changed. Must be called without
     * holding a lock.
     */
    void moved() {
        listeners.signal();
    }

    /**
     * Notifies listeners of an append that ends at {@code offset}. Must be called without holding a
     * lock.
     */
    void appended(long offset) {
        if (highWatermark() >= offset) {
            listeners.signal();
        } else {
            listeners.signalAppended();
        }
    }

    @Override
    public Registration onAdvance(
            Visibility visibility, Executor executor, AdvanceListener listener) {
        return listeners.add(visibility, executor, listener);
    }

    @Override
    public String toString() {
        return id.tenant().equals(TenantId.DEFAULT)
                ? label()
                : label() + " of tenant '" + id.tenant().name() + "'";
    }
}
