// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.kernel.partition.callback.CallbackDispatcher;
import io.mortise.kernel.partition.callback.CallbackQueue;
import io.mortise.kernel.partition.callback.CallbackQueue.CallbackBatch;
import io.mortise.kernel.partition.callback.CallbackQueues;
import io.mortise.kernel.partition.core.CommitPolicy.Progress;
import io.mortise.kernel.partition.core.Sequencer.SpecialAppend;
import io.mortise.kernel.partition.producer.LogState;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.ring.CachedBatches;
import io.mortise.kernel.partition.ring.EmptyBatches;
import io.mortise.kernel.partition.ring.Ring;
import io.mortise.kernel.partition.ring.RingChunk;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.mortise.spi.broker.Partition.Producer;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.storage.LogStorage;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Owns the in-memory state of one partition: its phase, offsets, ring, producer state and pending
 * append callbacks. The state changes only through the methods of this class, under a private lock
 * that is never held during I/O or while a {@link Listener} or a callback runs. The offsets can be
 * read without the lock.
 *
 * <pre>
 * DOWN       --awaitOpening--&gt;  RECOVERING
 * DOWN       --lead, follow--&gt;  LEADING, FOLLOWING   an opening that a close has overtaken
 * RECOVERING --lead, follow--&gt;  LEADING, FOLLOWING
 * RECOVERING --retire--------&gt;  DOWN
 * FOLLOWING  --promote-------&gt;  LEADING
 * LEADING    --roundFailed---&gt;  RECOVERING           the same from FOLLOWING
 * LEADING    --retire--------&gt;  CLOSING              the same from FOLLOWING
 * CLOSING    --closed--------&gt;  DOWN
 * </pre>
 *
 * <p>Only a replicated log follows. It never returns from {@code LEADING} to {@code FOLLOWING}: a
 * node that loses leadership closes its logs, which discards their uncommitted batches.
 */
public final class LogStateMachine implements RingChunk.Owner, CallbackQueue.Owner {
    private static final Refusal SEALED =
            new Refusal(Reason.NOT_READY, "the topic is about to be deleted; try again");

    private static final Logger LOG = LoggerFactory.getLogger(LogStateMachine.class);

    /** The number of offsets that are reserved at a time for a non-persistent engine. */
    public static final long RESERVED_OFFSETS = 1L << 24;

    /** Reacts to state changes. Called without the lock, on any thread, and must not block. */
    public interface Listener {
        /** Called when an offset or the leadership has changed. */
        void changed();

        /** Called when an append has advanced the log end offset but not the high watermark. */
        void appended();

        /** Called when more offsets must be reserved and passed to {@link #offsetsReserved}. */
        void offsetsLow();

        /** Called when {@link #takeSnapshot} has a snapshot to return. */
        void snapshotDue();

        /**
         * Called when a write has failed and the log must be reopened.
         *
         * @param roundSucceeded true if an earlier round in the same leader epoch succeeded
         */
        void failed(Refusal why, boolean roundSucceeded);
    }

    private enum Phase {
        /** The log has not been opened yet, has been closed, or has no engine. */
        DOWN,
        LEADING,
        /** The log copies the batches that the cluster has committed, and refuses appends. */
        FOLLOWING,
        /** The log is waiting to be opened, for example after a failed round. */
        RECOVERING,
        /** The log refuses new appends, but sequenced batches are still written. */
        CLOSING;

        boolean canChangeTo(Phase next) {
            return switch (this) {
                case DOWN -> next == RECOVERING || next == LEADING || next == FOLLOWING;
                case RECOVERING -> next == LEADING || next == FOLLOWING || next == DOWN;
                case FOLLOWING -> next == LEADING || next == RECOVERING || next == CLOSING;
                case LEADING -> next == RECOVERING || next == CLOSING;
                case CLOSING -> next == DOWN;
            };
        }
    }

    private final PartitionInfo info;
    private final PartitionContext context;
    private final Listener listener;
    private final CommitPolicy policy;
    private final LogOffsets offsets;
    private final ReentrantLock lock = new ReentrantLock();

    private volatile int leaderEpoch;

    /** Reads below this offset bypass the ring, whose copies predate a compaction. */
    private volatile long staleBelow;

    private volatile @Nullable LogStorage storage;
    private volatile @Nullable EngineWriter writer;
    private volatile Refusal unavailable;

    // Guarded by the lock.
    private int seals;
    private final Ring ring;
    private final LogState state;
    private final Sequencer sequencer;
    private final CallbackQueues callbacks;
    private Phase phase = Phase.DOWN;

    /** The end of the reserved offsets. Offsets at or above it must not be assigned yet. */
    private long offsetBound = Long.MAX_VALUE;

    /** True while a reservation of more offsets is in progress. */
    private boolean reserving;

    /** True once a round in this leader epoch has reached the topic's durability level. */
    private boolean roundSucceeded;

    /** True while the partition is in the writer's stack. */
    private boolean queued;

    /** True while new batches are held in the ring for an engine change. */
    private boolean heldBack;

    /** A failure outside of a round, until the writer handles it. */
    private @Nullable IOException failure;

    /** The link of the writer's stack of partitions. It belongs to {@link EngineWriter}. */
    @Nullable LogStateMachine nextDirty;

    public LogStateMachine(
            PartitionInfo info, PartitionContext context, int leaderEpoch, Listener listener) {
        PartitionOptions options = context.options();
        this.info = info;
        this.context = context;
        this.listener = listener;
        this.policy = context.commitPolicy();
        this.leaderEpoch = leaderEpoch;
        this.ring =
                new Ring(
                        this,
                        context.memory(),
                        options.smallestChunkBytes(),
                        options.largestChunkBytes());
        this.state = new LogState(options.snapshotBytes());
        this.offsets = new LogOffsets(state);
        this.sequencer = new Sequencer(info, context, ring, state);
        this.callbacks = new CallbackQueues(this, context.dispatchers());
        this.unavailable =
                new Refusal(Reason.NOT_READY, info.label() + " is being opened. Try again");
    }

    // Queries that do not take the lock.

    public PartitionInfo info() {
        return info;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    public long logStartOffset() {
        return offsets.start();
    }

    /** Returns the first offset that is read from the engine and not from the object store. */
    public long localStartOffset() {
        return Math.max(offsets.start(), info.coldEnd());
    }

    public long highWatermark() {
        return offsets.highWatermark();
    }

    public long lastStableOffset() {
        return offsets.lastStable();
    }

    public long logEndOffset() {
        return offsets.end();
    }

    /** Returns the offset after the last record that has been written to the engine. */
    public long writtenOffset() {
        return offsets.written();
    }

    /** Returns the offset below which records are committed and survive a restart of this node. */
    public long durableOffset() {
        return policy.durableEnd(offsets);
    }

    public long visibleEnd(Visibility visibility) {
        return switch (visibility) {
            case COMMITTED -> offsets.highWatermark();
            case STABLE -> offsets.lastStable();
            case SEQUENCED -> offsets.end();
        };
    }

    /** Returns the open log, or null while there is none. */
    public @Nullable LogStorage storage() {
        return storage;
    }

    /** Returns the refusal that requests receive while there is no open log. */
    public Refusal unavailable() {
        return unavailable;
    }

    /** Returns the message for clients if the partition's disk is full, and null otherwise. */
    public @Nullable String fullDisk() {
        EngineWriter target = writer;
        return target == null ? null : target.disk().refusalMessage();
    }

    /** Returns the bytes that the partition's disk can take before it refuses clients. */
    public long freeDiskBytes() {
        EngineWriter target = writer;
        return target == null ? Long.MAX_VALUE : target.disk().freeBytes();
    }

    /** Reads from the ring. Returns null if the read needs the engine. */
    public @Nullable FetchedBatches peekCached(long offset, int maxBytes, Visibility visibility) {
        if (storage == null) {
            return null;
        }
        long end = visibleEnd(visibility);
        if (offset >= end) {
            return offset <= offsets.end() ? new EmptyBatches(offset) : null;
        }
        if (offset < offsets.start() || offset < staleBelow) {
            return null;
        }
        return CachedBatches.read(ring.chunks(), offset, end, maxBytes);
    }

    /**
     * Returns the first offset that readers may still get from the ring in its uncompacted form.
     */
    public long cachedFrom() {
        RingChunk[] chunks = ring.chunks();
        return chunks.length == 0 ? offsets.end() : Math.max(staleBelow, chunks[0].baseOffset);
    }

    // Queries that take the lock.

    /** Returns true if the partition accepts batches, as the leader or as a follower. */
    public boolean isOpen() {
        return locked(this::acceptsBatches);
    }

    /** Returns true if the partition is waiting to be opened, after a failure or for an engine. */
    public boolean isRecovering() {
        return locked(() -> phase == Phase.RECOVERING);
    }

    /**
     * Returns the log end offset, or -1 unless the log leads and belongs to the link. Appends check
     * the owner under the same lock, so no other writer's append can follow.
     */
    public long linkedEnd(String owner) {
        return locked(
                () ->
                        phase == Phase.LEADING && owner.equals(info.settings().linkOwner())
                                ? offsets.end()
                                : -1L);
    }

    /** Returns true if the partition is not queued for a round. */
    public boolean isSettled() {
        return locked(() -> !queued);
    }

    /** Returns the leader epoch of an offset, or 0 if it is unknown. */
    public int epochAt(long offset) {
        return Math.max(0, knownEpochAt(offset));
    }

    /** Returns -1 for an offset below all known epochs. */
    public int knownEpochAt(long offset) {
        return locked(() -> state.epochAt(offset));
    }

    public EpochEnd endOf(int epoch) {
        return locked(() -> state.endOf(epoch, offsets.end()));
    }

    public List<AbortedTransaction> abortedTransactions(long from, long to) {
        return locked(() -> state.transactions().aborted(from, to));
    }

    public long markersBetween(long from, long to) {
        return locked(() -> state.transactions().markersBetween(from, to));
    }

    /** Returns the size of the bodies for which the stubs of a range stand. */
    public long packedBytes(long from, long to) {
        return info.stubEnd() == 0
                ? 0
                : locked(
                        () -> {
                            state.stubs().forgetBelow(localStartOffset());
                            return state.stubs().bytes(Math.max(from, localStartOffset()), to);
                        });
    }

    public List<Producer> producers() {
        return locked(state::producers);
    }

    /**
     * Returns the offset at which compaction must stop. Later records may be uncommitted, unwritten
     * or part of an open transaction.
     */
    public long compactableEnd() {
        return locked(this::stableStoredEnd);
    }

    public LastBatches lastBatches() {
        return locked(() -> state.lastBatches(stableStoredEnd()));
    }

    /**
     * Returns the bytes appended since the last snapshot, or 0 while no snapshot can be written
     * because the log is not open.
     */
    public long bytesToReplay() {
        return locked(() -> acceptsBatches() ? state.bytesSinceSnapshot() : 0L);
    }

    // Gaining and losing leadership.

    /** Marks the partition as waiting for an engine or for the next attempt to open it. */
    public void awaitOpening(Refusal why) {
        update(
                () -> {
                    unavailable = why;
                    if (phase == Phase.DOWN) {
                        transitionTo(Phase.RECOVERING);
                    }
                });
    }

    /** Records that there is no open log until the next {@link #lead}, and why. */
    public void withoutStorage(Refusal why) {
        storage = null;
        unavailable = why;
        listener.changed();
    }

    /**
     * Makes the partition the leader. After a failed round, batches acknowledged at durability
     * {@code MEMORY} are still in the ring, and writing resumes with them at the engine's end
     * offset.
     *
     * @param holdsBack true to hold new batches in the ring for an engine change, as {@link
     *     #holdBack} does
     */
    public void lead(
            EngineWriter target,
            LogStorage opened,
            PartitionState recovered,
            int epoch,
            boolean holdsBack) {
        lock.lock();
        try {
            transitionTo(Phase.LEADING);
            writer = target;
            storage = opened;
            leaderEpoch = epoch;
            offsets.resetStart(info.firstStoredOffset(opened.startOffset()));
            boolean resumes =
                    offsets.end() > offsets.written() && offsets.written() == opened.endOffset();
            if (!resumes) {
                startAt(opened.endOffset(), recovered);
            }
            state.lead(epoch, offsets.end());
            offsets.updateLastStable();
            roundSucceeded = false;
            failure = null;
            heldBack = holdsBack;
            if (resumes) {
                enqueue(target);
            }
        } finally {
            lock.unlock();
        }
        target.wake();
        listener.changed();
    }

    /**
     * Makes a replicated log a follower. All batches in its engine are committed.
     *
     * @param start the checkpoint's start offset, which the engine may not have reached yet
     * @param holdsBack as for {@link #lead}
     */
    public void follow(
            EngineWriter target,
            LogStorage opened,
            PartitionState recovered,
            long start,
            boolean holdsBack) {
        update(
                () -> {
                    transitionTo(Phase.FOLLOWING);
                    writer = target;
                    storage = opened;
                    offsets.resetStart(info.firstStoredOffset(opened.startOffset()));
                    startAt(opened.endOffset(), recovered);
                    heldBack = holdsBack;
                });
        startAdvanced(start);
    }

    /**
     * Makes a follower the leader. It keeps its ring, which may hold committed batches that are not
     * written yet, and its producer state.
     *
     * @return false if the log is not a follower
     */
    public boolean promote(int epoch) {
        lock.lock();
        try {
            if (phase != Phase.FOLLOWING) {
                return false;
            }
            transitionTo(Phase.LEADING);
            leaderEpoch = epoch;
            state.placed(epoch, offsets.end(), 0);
        } finally {
            lock.unlock();
        }
        listener.changed();
        return true;
    }

    private void startAt(long end, PartitionState recovered) {
        discardUnwritten(unavailable);
        state.restore(recovered);
        info.setStubEnd(state.stubs().end());
        staleBelow = 0;
        offsets.resetEnd(end);
    }

    /**
     * Stops accepting appends. Batches that are already sequenced are still written.
     *
     * @return the writer that the caller must wait for, or null if the log is not open
     */
    public @Nullable EngineWriter retire(Refusal why) {
        return locked(
                () -> {
                    unavailable = why;
                    transitionTo(writes() ? Phase.CLOSING : Phase.DOWN);
                    return writer;
                });
    }

    /**
     * Marks the partition as closed and fails its pending appends. The partition must already be
     * detached from its writer.
     */
    public void closed() {
        List<CallbackDispatcher> touched = new ArrayList<>();
        update(
                () -> {
                    transitionTo(Phase.DOWN);
                    heldBack = false;
                    discardUnwritten(unavailable);
                    writer = null;
                    storage = null;
                    scheduleCallbacks(touched);
                    callbacks.clear();
                });
        touched.forEach(CallbackDispatcher::fire);
        listener.changed();
    }

    // Changing engines.

    /**
     * Holds new batches in the ring instead of writing them. A round in progress still completes.
     *
     * @return the writer whose round the caller must wait for, or null if the log is not open
     */
    public @Nullable EngineWriter holdBack() {
        return locked(
                () -> {
                    heldBack = acceptsBatches();
                    return heldBack ? writer : null;
                });
    }

    /** Resumes writing with {@code target}, starting with the batches held in the ring. */
    public void resume(EngineWriter target) {
        lock.lock();
        try {
            heldBack = false;
            EngineWriter before = writer;
            if (before == null) {
                return;
            }
            long unwritten = ring.unwrittenBytes();
            before.addUnwritten(-unwritten);
            target.addUnwritten(unwritten);
            writer = target;
            if (writes() && policy.writableEnd(offsets) > offsets.written()) {
                enqueue(target);
            }
        } finally {
            lock.unlock();
        }
        target.wake();
    }

    // Appending.

    /**
     * Assigns offsets to batches that have passed {@link AppendCheck} and copies them to the ring.
     *
     * @param special describes a marker or the batch of a link; null for other batches
     * @param into receives the assigned offsets or the refusal
     */
    public boolean append(
            ByteBuf batches,
            @Nullable SpecialAppend special,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement into) {
        if (tryAppend(batches, special, expectedLeaderEpoch, level, executor, callback, into)) {
            return true;
        }
        return sequencer.isRingFull(into)
                && context.memory().reclaim(ring.chunkBytes(batches.readableBytes()))
                && tryAppend(
                        batches, special, expectedLeaderEpoch, level, executor, callback, into);
    }

    /** Refuses all appends, or ends the effect of one such call. Seals nest. */
    public void setSealed(boolean sealed) {
        lock.lock();
        try {
            seals += sealed ? 1 : -1;
        } finally {
            lock.unlock();
        }
    }

    /** Throws the refusal of an append while the log is sealed. */
    public void requireUnsealed() {
        lock.lock();
        try {
            if (seals > 0) {
                throw SEALED.asException();
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean tryAppend(
            ByteBuf batches,
            @Nullable SpecialAppend special,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement into) {
        CallbackDispatcher dispatcher = null;
        EngineWriter target;
        lock.lock();
        try {
            target = writer;
            if (phase != Phase.LEADING || target == null) {
                return into.refused(unavailable);
            }
            if (seals > 0) {
                return into.refused(SEALED);
            }
            if (expectedLeaderEpoch >= 0 && expectedLeaderEpoch != leaderEpoch) {
                return into.refused(sequencer.fenced(leaderEpoch, expectedLeaderEpoch));
            }
            if (!sequencer.sequence(
                    batches, special, leaderEpoch, offsets.end(), offsetBound, target, into)) {
                return false;
            }
            if (!into.duplicate()) {
                sequenced(into.endOffset(), batches.readableBytes(), target);
            }
            if (callback != null) {
                CallbackQueue queue = callbacks.add(executor, into.endOffset(), level, callback);
                dispatcher = queue.scheduleIfReady(offsets.written(), offsets.highWatermark());
            }
        } finally {
            lock.unlock();
        }
        if (dispatcher != null) {
            dispatcher.fire();
        }
        if (!into.duplicate()) {
            boolean committed = offsets.highWatermark() >= into.endOffset();
            if (policy.writesUncommitted()) {
                if (committed && level != AckLevel.WRITTEN) {
                    target.wakeSoon();
                } else {
                    target.wake();
                }
            }
            if (committed) {
                listener.changed();
            } else {
                listener.appended();
            }
        }
        return true;
    }

    private void sequenced(long end, int bytes, EngineWriter target) {
        offsets.advanceEnd(end);
        if (!commitIfReached(end, Progress.SEQUENCED, info.settings().durability())) {
            offsets.updateLastStable(); // a transaction may have begun or ended
        }
        target.addUnwritten(bytes);
        if (policy.writesUncommitted()) {
            enqueue(target);
        }
    }

    /**
     * Applies batches that the cluster has committed. The leader commits its own copy of them. A
     * follower copies them into its ring, except those that it already has.
     *
     * @param batches borrowed, consecutive batches of one leader epoch, from position to limit
     * @return false if the call must be repeated later, because the log is not open, or the ring or
     *     the writer has no room
     * @throws IllegalStateException if the batches do not continue this log
     */
    public boolean applyCommitted(ByteBuffer batches) {
        return tryApply(batches)
                || (context.memory().reclaim(ring.chunkBytes(batches.remaining()))
                        && tryApply(batches));
    }

    private boolean tryApply(ByteBuffer batches) {
        List<CallbackDispatcher> touched = new ArrayList<>(2);
        EngineWriter target;
        lock.lock();
        try {
            target = writer;
            if (!acceptsBatches() || target == null) {
                return false;
            }
            long end =
                    phase == Phase.LEADING
                            ? sequencer.confirm(
                                    batches, leaderEpoch, offsets.highWatermark(), offsets.end())
                            : sequencer.copy(batches, offsets.start(), offsets.end(), target);
            if (end == Sequencer.NO_ROOM) {
                return false;
            }
            offsets.advanceEnd(end);
            if (offsets.advanceHighWatermark(end)) {
                enqueue(target);
                scheduleCallbacks(touched);
            }
        } finally {
            lock.unlock();
        }
        listener.changed();
        touched.forEach(CallbackDispatcher::fire);
        target.wake();
        return true;
    }

    @Override
    public void drain(CallbackQueue queue, CallbackBatch batch) {
        lock.lock();
        try {
            queue.drain(batch, offsets.written(), offsets.highWatermark());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void reschedule(CallbackQueue queue) {
        update(() -> queue.scheduleIfReady(offsets.written(), offsets.highWatermark()));
    }

    // Write rounds. The writer calls these methods.

    /** Fills {@code run} with the unwritten batches. Returns false if there is nothing to write. */
    boolean gather(WriteRun run) {
        IOException cause;
        lock.lock();
        try {
            queued = false;
            cause = failure;
            failure = null;
            if (cause == null) {
                return gatherUnwritten(run);
            }
        } finally {
            lock.unlock();
        }
        LOG.warn(
                "The storage of {} failed; it refuses appends until it has been reopened",
                info,
                cause);
        List<CallbackDispatcher> touched = new ArrayList<>();
        roundFailed(touched);
        touched.forEach(CallbackDispatcher::fire);
        return false;
    }

    private boolean gatherUnwritten(WriteRun run) {
        LogStorage open = storage;
        EngineWriter target = writer;
        if (!writes() || heldBack || open == null || target == null) {
            return false;
        }
        run.begin(
                this,
                open,
                policy.writeDurability(info.settings().durability()),
                policy.writeEpoch(leaderEpoch));
        run.addUnwritten(ring.chunks(), policy.writableEnd(offsets));
        if (!run.isEmpty() && run.endOffset() < policy.writableEnd(offsets)) {
            enqueue(target);
        }
        return !run.isEmpty();
    }

    /** Called when the batches of {@code run} have been written to the operating system. */
    void flushed(WriteRun run, List<CallbackDispatcher> touched) {
        boolean advanced;
        lock.lock();
        try {
            run.written();
            offsets.advanceWritten(run.endOffset());
            advanced = commitIfReached(run.endOffset(), Progress.FLUSHED, run.durability);
            roundSucceeded |= run.durability != Durability.DISK;
            scheduleCallbacks(touched);
        } finally {
            lock.unlock();
        }
        progressed(advanced);
    }

    /** Called when the batches of {@code run} have been forced to the storage device. */
    void forced(WriteRun run, List<CallbackDispatcher> touched) {
        boolean advanced;
        lock.lock();
        try {
            offsets.advanceForced(run.endOffset());
            advanced = commitIfReached(run.endOffset(), Progress.FORCED, run.durability);
            roundSucceeded = true;
            scheduleCallbacks(touched);
        } finally {
            lock.unlock();
        }
        progressed(advanced);
    }

    /** Handles a failed round. The partition gives up leadership until it has been reopened. */
    void roundFailed(List<CallbackDispatcher> touched) {
        Refusal why =
                info.cannotWrite("its storage failed. Try again; 'mortise status' shows the cause");
        boolean succeededBefore;
        lock.lock();
        try {
            succeededBefore = roundSucceeded;
            state.invalidate();
            if (acceptsBatches()) {
                transitionTo(Phase.RECOVERING);
                unavailable = why;
            }
            if (phase == Phase.CLOSING || !policy.keepsUnwritten(offsets)) {
                discardUnwritten(why);
            }
            scheduleCallbacks(touched);
        } finally {
            lock.unlock();
        }
        listener.failed(why, succeededBefore);
    }

    /**
     * Reports that {@code open} failed outside of a round and must be reopened. The writer handles
     * the failure between two rounds. Called on any thread.
     */
    public void storageFailed(LogStorage open, IOException cause) {
        EngineWriter target;
        lock.lock();
        try {
            target = writer;
            if (!acceptsBatches() || target == null || !open.equals(storage)) {
                return;
            }
            failure = cause;
            enqueueAlways(target);
        } finally {
            lock.unlock();
        }
        target.wake();
    }

    private void progressed(boolean highWatermarkAdvanced) {
        if (highWatermarkAdvanced) {
            listener.changed();
        }
        boolean snapshotDue;
        boolean offsetsLow;
        lock.lock();
        try {
            snapshotDue = state.isSnapshotDue(durableOffset());
            offsetsLow = !reserving && offsets.end() > offsetBound - RESERVED_OFFSETS / 2;
            reserving |= offsetsLow;
        } finally {
            lock.unlock();
        }
        if (offsetsLow) {
            listener.offsetsLow();
        }
        if (snapshotDue) {
            listener.snapshotDue();
        }
    }

    // Maintenance.

    /** Allows the offsets below {@code bound} to be assigned. */
    public void offsetsReserved(long bound) {
        update(
                () -> {
                    offsetBound = bound;
                    reserving = false;
                });
    }

    /** Advances the log start offset after the records below {@code offset} were deleted. */
    public void startAdvanced(long offset) {
        update(() -> offsets.advanceStart(offset));
        listener.changed();
    }

    /**
     * Stops reads from the ring below an offset, unless the log was reopened since it was
     * compacted.
     */
    public void invalidateCache(LogStorage compacted, long end) {
        update(
                () -> {
                    if (compacted.equals(storage)) {
                        staleBelow = Math.max(staleBelow, end);
                    }
                });
    }

    @Override
    public boolean evict(RingChunk chunk) {
        lock.lock();
        try {
            return ring.evict(chunk);
        } finally {
            lock.unlock();
        }
    }

    /** Requests a snapshot, which {@link #takeSnapshot} returns once its batches are durable. */
    public void requestSnapshot() {
        update(state::requestSnapshot);
    }

    /** Returns a snapshot for the state file, or null. See {@link LogState#takeSnapshot}. */
    public byte @Nullable [] takeSnapshot(boolean last) {
        return locked(() -> state.takeSnapshot(last, offsets.end(), durableOffset()));
    }

    /** Records the bytes replayed at opening, which the next opening would have to replay again. */
    public void replayed(long bytes) {
        update(() -> state.replayed(bytes));
    }

    /** See {@code Transactions.forget}. */
    public boolean forget(Set<Long> markerOffsets) {
        return locked(() -> state.forget(markerOffsets));
    }

    /** See {@code Transactions.forgetAbortedBelow}. */
    public void forgetAbortedBelow(long offset) {
        update(() -> state.transactions().forgetAbortedBelow(offset));
    }

    public void expireProducers(long beforeMillis) {
        update(() -> state.expireProducers(beforeMillis));
    }

    // The following methods are called with the lock held.

    /**
     * Changes the phase. No other method assigns it.
     *
     * @throws IllegalStateException if the transition is not allowed
     */
    private void transitionTo(Phase next) {
        if (next == phase) {
            if (acceptsBatches()) {
                throw new IllegalStateException(info + " is already " + phase);
            }
            return;
        }
        if (!phase.canChangeTo(next)) {
            throw new IllegalStateException(info + " cannot change from " + phase + " to " + next);
        }
        LOG.debug("{} changes from {} to {} at offset {}", info, phase, next, offsets.end());
        phase = next;
    }

    private boolean acceptsBatches() {
        return phase == Phase.LEADING || phase == Phase.FOLLOWING;
    }

    private boolean writes() {
        return acceptsBatches() || phase == Phase.CLOSING;
    }

    private long stableStoredEnd() {
        return Math.min(offsets.lastStable(), policy.storedEnd(offsets));
    }

    /** Queues the partition for the writer's next round, unless its batches are being held. */
    private void enqueue(EngineWriter target) {
        if (!heldBack) {
            enqueueAlways(target);
        }
    }

    private void enqueueAlways(EngineWriter target) {
        if (!queued) {
            queued = true;
            target.enqueue(this);
        }
    }

    /** Returns true if the high watermark advanced. */
    private boolean commitIfReached(long end, Progress progress, Durability durability) {
        return policy.commits(this, end, progress, durability) && offsets.advanceHighWatermark(end);
    }

    private void scheduleCallbacks(List<CallbackDispatcher> touched) {
        callbacks.scheduleReady(offsets.written(), offsets.highWatermark(), touched);
    }

    /**
     * Discards the unwritten batches, clears the ring and fails pending appends with {@code why}.
     */
    private void discardUnwritten(Refusal why) {
        callbacks.fail(why, offsets.written(), offsets.highWatermark());
        EngineWriter target = writer;
        if (target != null) {
            target.addUnwritten(-ring.unwrittenBytes());
        }
        ring.clear();
        offsets.discardUnwritten();
    }

    // These two methods allocate a lambda, so appends and write rounds take the lock directly.

    private <T extends @Nullable Object> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    private void update(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String toString() {
        return info.toString();
    }
}
