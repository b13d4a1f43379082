// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.read.ReadSource;
import io.mortise.kernel.mirror.MirrorFrames.Advance;
import io.mortise.kernel.mirror.MirrorFrames.Batches;
import io.mortise.kernel.mirror.MirrorFrames.FetchPostings;
import io.mortise.kernel.mirror.MirrorFrames.FindOffset;
import io.mortise.kernel.mirror.MirrorFrames.FoundOffset;
import io.mortise.kernel.mirror.MirrorFrames.PostingsBlock;
import io.mortise.kernel.mirror.MirrorFrames.Read;
import io.mortise.kernel.mirror.MirrorFrames.ReadResult;
import io.mortise.kernel.mirror.MirrorFrames.Unreadable;
import io.mortise.kernel.partition.callback.AdvanceListeners;
import io.mortise.kernel.partition.callback.ForeignExecutors;
import io.mortise.kernel.partition.settings.GenerationalTopic;
import io.mortise.kernel.partition.settings.TierSettings;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A partition on a broker node: the committed part of the active node's log, for reading. What is
 * not cached is read from that node, and waits through a failover. Thread-safe.
 */
final class MirrorPartition implements Partition, Postings.Remote {
    private static final Refusal READ_ONLY =
            new Refusal(Reason.NOT_LEADER, "only the active node changes a log");
    private static final EpochEnd UNKNOWN = new EpochEnd(-1, -1);
    private static final int MAX_READ_BYTES = 1 << 20;
    private static final int MAX_DAMAGED_OFFSETS = 1_024;
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Longer than the time for which {@link MirrorSource} keeps a partition quiet. */
    private static final long MAYBE_QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record State(LogBounds bounds, List<EpochEnd> earlierEpochs) {}

    private final Mirrors mirrors;
    private final PartitionOrder stamps;
    private final CachedChunks chunks = new CachedChunks();
    private final AdvanceListeners listeners = new AdvanceListeners(this);

    /** The reads in flight, each with all who wait for it. Guarded by itself. */
    private final Map<Read, List<ReadCallback>> reads = new HashMap<>();

    private final Map<Long, Long> readableAfter = new ConcurrentHashMap<>();
    private volatile State state;
    private volatile boolean wasRead;

    /** The end that the log had when this node last saw its topic packed. */
    private volatile long packedEnd;

    /** When the log last grew without its batches being pushed; null after the next read. */
    private volatile @Nullable Long unwatchedGrowthNanos;

    private long readNanos;

    MirrorPartition(
            Mirrors mirrors,
            PartitionOrder stamps,
            LogBounds bounds,
            List<EpochEnd> earlierEpochs) {
        this.mirrors = mirrors;
        this.stamps = stamps;
        this.state = new State(bounds, earlierEpochs);
    }

    PartitionOrder stamps() {
        return stamps;
    }

    CachedChunks chunks() {
        return chunks;
    }

    /**
     * Makes new offsets visible.
     *
     * @param earlierEpochs null unless the stream or the epoch is new
     */
    void show(LogBounds bounds, @Nullable List<EpochEnd> earlierEpochs) {
        if (earlierEpochs != null) {
            chunks.clear();
        }
        List<EpochEnd> epochs = earlierEpochs == null ? state.earlierEpochs : earlierEpochs;
        if (TierSettings.isPacked(topic())) {
            packedEnd = bounds.end();
        }
        state = new State(bounds, epochs);
        listeners.signal();
        stamps.follow(bounds.firstPending());
    }

    /** Called before new offsets are shown. */
    void advancing(Advance advance, long nowNanos) {
        if (advance.bounds().end() > highWatermark()) {
            unwatchedGrowthNanos = advance.pushed().isEmpty() ? nowNanos : null;
        }
    }

    /** Returns true if the active node may be holding newer offsets back. */
    boolean mayBeQuiet(long nowNanos) {
        Long grown = unwatchedGrowthNanos;
        return grown != null && nowNanos - grown < MAYBE_QUIET_NANOS;
    }

    /** Returns true if no read has occurred for {@link #UNREAD_NANOS}. Called for each push. */
    boolean isUnread(long nowNanos) {
        if (wasRead) {
            wasRead = false;
            readNanos = nowNanos;
        }
        return nowNanos - readNanos > UNREAD_NANOS;
    }

    @Override
    public Topic topic() {
        return stamps.topic();
    }

    @Override
    public int index() {
        return stamps.key().index();
    }

    /** The shard matters only to storage engines. */
    @Override
    public LogId logId() {
        return new LogId(topic().tenant(), topic().id(), index(), 0);
    }

    @Override
    public int leaderEpoch() {
        return state.bounds.epoch();
    }

    @Override
    public long logStartOffset() {
        return state.bounds.start();
    }

    /** The bounds of an idle log are not sent again, so the metadata may be ahead of them. */
    @Override
    public long localStartOffset() {
        LogBounds bounds = state.bounds;
        return topic() instanceof GenerationalTopic it
                ? Math.max(
                        bounds.localStart(),
                        Math.min(it.remoteRoot(index()).localStart(), bounds.end()))
                : bounds.localStart();
    }

    /** A mirror does not know where stubs are, so this holds for all records of a packed topic. */
    @Override
    public boolean mayReadRemotely(long offset) {
        return offset < Math.max(localStartOffset(), packedEnd) || TierSettings.isPacked(topic());
    }

    @Override
    public long highWatermark() {
        return state.bounds.end();
    }

    @Override
    public long lastStableOffset() {
        return state.bounds.stable();
    }

    @Override
    public long logEndOffset() {
        return highWatermark();
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(long from, long to) {
        throw new RefusedException(
                Reason.UNSUPPORTED,
                "on a broker node, the result of a read has the aborted transactions");
    }

    @Override
    public EpochEnd endOffsetOf(int epoch) {
        State now = state;
        if (epoch < 0 || epoch >= now.bounds.epoch()) {
            return epoch == now.bounds.epoch() ? new EpochEnd(epoch, now.bounds.end()) : UNKNOWN;
        }
        for (EpochEnd end : now.earlierEpochs) {
            if (end.leaderEpoch() <= epoch) {
                return end;
            }
            if (end.endOffset() <= now.bounds.start()) {
                return new EpochEnd(epoch, now.bounds.start());
            }
        }
        return UNKNOWN;
    }

    @Override
    public @Nullable FetchedBatches readCached(long offset, int maxBytes, Visibility visibility) {
        wasRead = true;
        LogBounds bounds = state.bounds;
        boolean stable = visibility == Visibility.STABLE;
        return offset < bounds.start() || offset > bounds.end()
                ? null
                : chunks.read(offset, stable ? bounds.stable() : bounds.end(), maxBytes, stable);
    }

    @Override
    public void read(
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback) {
        ReadCallback onExecutor =
                (batches, refusal) ->
                        ForeignExecutors.on(executor, () -> callback.completed(batches, refusal));
        FetchedBatches cached = readCached(offset, maxBytes, visibility);
        if (cached != null) {
            onExecutor.completed(cached, null);
            return;
        }
        var read =
                new Read(
                        stamps.key(),
                        offset,
                        Math.min(maxBytes, MAX_READ_BYTES),
                        visibility == Visibility.STABLE);
        synchronized (reads) {
            List<ReadCallback> waiting = reads.computeIfAbsent(read, _ -> new ArrayList<>());
            waiting.add(onExecutor);
            if (waiting.size() > 1) {
                return;
            }
        }
        DirectReads direct = mirrors.direct;
        if (direct == null || !TierSettings.isPacked(topic())) {
            askActiveNode(read);
            return;
        }
        direct.read(
                this,
                read,
                found -> {
                    if (found == null) {
                        askActiveNode(read);
                    } else {
                        mirrors.uplink.execute(
                                () -> answered(read, found), () -> askActiveNode(read));
                    }
                });
    }

    private void askActiveNode(Read read) {
        laneAt(read.offset())
                .call(
                        read,
                        (body, refusal) ->
                                answered(
                                        read,
                                        refusal == null
                                                ? ReadResult.read(body)
                                                : new Unreadable(refusal, -1)));
    }

    private Uplink.Lane laneAt(long offset) {
        return mirrors.lane(ReadSource.of(this, offset));
    }

    private void answered(Read read, ReadResult result) {
        switch (result) {
            case Batches(Chunk found, List<AbortedTransaction> aborted) -> {
                unwatchedGrowthNanos = null;
                mirrors.add(this, found);
                Chunk chunk =
                        found.bytes().readableBytes() > read.maxBytes()
                                ? found.limitedTo(read.maxBytes())
                                : found;
                for (ReadCallback callback : takeWaiting(read)) {
                    callback.completed(
                            MirroredBatches.of(
                                    read.offset(),
                                    chunk.next(),
                                    List.of(chunk.bytes().slice()),
                                    aborted),
                            null);
                }
            }
            case Unreadable(Refusal refusal, long next) -> {
                if (refusal.reason() == Reason.CORRUPT) {
                    noteDamage(read.offset(), next);
                }
                takeWaiting(read).forEach(it -> it.completed(null, refusal));
            }
        }
    }

    private List<ReadCallback> takeWaiting(Read read) {
        synchronized (reads) {
            return requireNonNull(reads.remove(read));
        }
    }

    private void noteDamage(long offset, long next) {
        if (readableAfter.size() == MAX_DAMAGED_OFFSETS) {
            readableAfter.clear(); // A reader that finds no entry repeats its read.
        }
        readableAfter.put(offset, next);
    }

    @Override
    public long readableAfter(long offset) {
        return readableAfter.getOrDefault(offset, -1L);
    }

    @Override
    public void fetchBlock(long offset, Consumer<ByteBuffer> block) {
        laneAt(offset)
                .call(
                        new FetchPostings(stamps.key(), offset),
                        (body, _) -> block.accept(PostingsBlock.read(body).block().nioBuffer()));
    }

    @Override
    public void offsetForTimestamp(
            long timestampMillis, Executor executor, TimestampCallback callback) {
        findOffset(new FindOffset(stamps.key(), timestampMillis), executor, callback);
    }

    @Override
    public void offsetOfMaxTimestamp(Executor executor, TimestampCallback callback) {
        findOffset(new FindOffset(stamps.key(), null), executor, callback);
    }

    private void findOffset(FindOffset request, Executor executor, TimestampCallback callback) {
        laneAt(logStartOffset())
                .call(
                        request,
                        (body, refusal) -> {
                            FoundOffset found =
                                    refusal == null
                                            ? FoundOffset.read(body)
                                            : new FoundOffset(-1, -1, -1);
                            ForeignExecutors.on(
                                    executor,
                                    () ->
                                            callback.completed(
                                                    found.offset(),
                                                    found.timestampMillis(),
                                                    found.leaderEpoch(),
                                                    refusal));
                        });
    }

    @Override
    public Registration onAdvance(
            Visibility visibility, Executor executor, AdvanceListener listener) {
        return PluginResources.of(listener).own(listeners.add(visibility, executor, listener));
    }

    @Override
    public boolean append(
            ByteBuf batches,
            int expectedLeaderEpoch,
            Origin origin,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement placement) {
        return placement.refused(READ_ONLY);
    }

    @Override
    public void onCapacity(Executor executor, Runnable task) {
        executor.execute(task);
    }

    @Override
    public void advanceStart(long offset, Executor executor, AppendCallback callback) {
        executor.execute(() -> callback.completed(READ_ONLY));
    }

    @Override
    public String toString() {
        return "partition " + topic().name() + "-" + index();
    }

    @Override
    public AppendResult endTransaction(
            TransactionEnd end,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback) {
        throw notMirrored("transactions");
    }

    @Override
    public List<Generation> generations() {
        return List.of();
    }

    @Override
    public long sizeInBytes() {
        return 0;
    }

    @Override
    public long maxTimestampMillis() {
        return -1; // A mirror has no storage engine.
    }

    @Override
    public long remoteEndOffset() {
        throw notMirrored("remote offsets");
    }

    @Override
    public List<Producer> producers() {
        throw notMirrored("producers");
    }

    @Override
    public RetentionHold hold(
            long offset, RetentionHold.Policy policy, RetentionHold.Holder holder) {
        throw notMirrored("retention holds");
    }

    private static RefusedException notMirrored(String state) {
        return new RefusedException(Reason.UNSUPPORTED, "only the active node has " + state);
    }
}
