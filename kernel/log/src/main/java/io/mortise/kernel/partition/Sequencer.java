// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.CommitRule.Progress;
import io.mortise.kernel.partition.LogStatus.Phase;
import io.mortise.kernel.partition.ProducerStates.DuplicateBatch;
import io.mortise.kernel.partition.ProducerStates.Verdict;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/**
 * Orders the appends of one partition. It validates batches, assigns their offsets and copies them
 * into the ring under the lock of {@link LogStatus}. Thread-safe.
 */
final class Sequencer {
    /** The number of producers that a partition accepts even when the heap is full. */
    private static final int PRODUCERS_AT_FULL_HEAP = 16;

    private final PartitionLog log;
    private final PartitionContext context;
    private final LogStatus status;
    private final LogRounds rounds;
    private final boolean holdsClientRecords;
    private final Refusal ringFull;
    private final Refusal writerBehind;
    private final Refusal offsetsSpent;

    /** Guarded by the partition's lock. */
    private final BatchStamp stamp = new BatchStamp();

    Sequencer(PartitionLog log, PartitionContext context) {
        this.log = log;
        this.context = context;
        this.status = log.status();
        this.rounds = log.rounds();
        this.holdsClientRecords = !log.topic().internal();
        PartitionOptions options = context.options();
        this.ringFull =
                busy("the append buffer of " + options.ringBytes() + " bytes is full. Try again");
        this.writerBehind =
                busy(
                        "the limit of "
                                + options.unwrittenBytes()
                                + " bytes waiting to be written is reached. Try again");
        this.offsetsSpent =
                busy("more offsets must be reserved before appends can continue. Try again");
    }

    private Refusal busy(String why) {
        return new Refusal(Reason.BUSY, log.label() + ": " + why);
    }

    /**
     * Assigns offsets to batches that have passed {@link AppendCheck} and copies them to the ring.
     *
     * @param marker the transaction marker that the batch contains, or null for data batches
     * @param into receives the assigned offsets or the refusal
     */
    boolean append(
            ByteBuf batches,
            @Nullable MarkerAppend marker,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement into) {
        if (tryAppend(batches, marker, expectedLeaderEpoch, level, executor, callback, into)) {
            return true;
        }
        return isRingFull(into)
                && context.memory().reclaim(status.ring.chunkBytes(batches.readableBytes()))
                && tryAppend(batches, marker, expectedLeaderEpoch, level, executor, callback, into);
    }

    /**
     * A transaction marker to append.
     *
     * @param transactionVersion the producer's transaction protocol version; from version 2, a
     *     marker increments the producer epoch
     */
    record MarkerAppend(TransactionMarker marker, int transactionVersion) {}

    @SuppressWarnings("ReferenceEquality") // ringFull is a sentinel instance
    private boolean isRingFull(Placement placement) {
        return placement.refusal() == ringFull;
    }

    private boolean tryAppend(
            ByteBuf batches,
            @Nullable MarkerAppend marker,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement into) {
        CallbackDispatcher dispatcher = null;
        EngineWriter wakes;
        status.lock.lock();
        try {
            if (!sequence(batches, marker, expectedLeaderEpoch, into)) {
                return false;
            }
            if (callback != null) {
                dispatcher = status.lanes.await(executor, into.endOffset(), level, callback);
            }
            wakes = status.writer;
        } finally {
            status.lock.unlock();
        }
        if (dispatcher != null) {
            dispatcher.fire();
        }
        if (!into.duplicate()) {
            if (wakes != null) {
                wakes.wake();
            }
            log.appended(into.endOffset());
        }
        return true;
    }

    private boolean sequence(
            ByteBuf batches, @Nullable MarkerAppend marker, int expectedEpoch, Placement into) {
        EngineWriter target = status.writer;
        if (status.phase != Phase.LEADING || target == null) {
            return into.refused(status.unavailable);
        }
        if (expectedEpoch >= 0 && expectedEpoch != status.leaderEpoch) {
            return into.refused(
                    new Refusal(
                            Reason.FENCED_EPOCH,
                            log.label()
                                    + ": the leader epoch is "
                                    + status.leaderEpoch
                                    + ", but the append expected "
                                    + expectedEpoch));
        }
        if (AppendCheck.produced(batches, batches.readerIndex())) {
            Verdict verdict = judge(batches, marker);
            if (verdict != Verdict.IN_ORDER) {
                return judged(verdict, batches, into);
            }
            Refusal refusal = marker == null ? admitProducer(batches) : null;
            if (refusal != null) {
                return into.refused(refusal);
            }
        }
        if (target.disk().isFull() && marker == null && holdsClientRecords) {
            return into.refused(log.cannotWrite(target.disk().fullMessage()));
        }
        if (!target.admits(batches.readableBytes())) {
            return into.refused(writerBehind);
        }
        if (status.logEnd + batches.readableBytes() > status.offsetBound) {
            // The byte count is an upper bound on the number of offsets that the batches need.
            return into.refused(offsetsSpent);
        }
        RingChunk chunk = status.ring.reserve(batches.readableBytes(), status.logEnd);
        return chunk == null ? into.refused(ringFull) : place(chunk, batches, marker, target, into);
    }

    private @Nullable Refusal admitProducer(ByteBuf batch) {
        int at = batch.readerIndex();
        boolean addsState =
                status.state.producerCount() >= PRODUCERS_AT_FULL_HEAP
                        && holdsClientRecords
                        && (batch.getShort(at + BatchHeader.ATTRIBUTES) & BatchHeader.BROKER_BUILT)
                                == 0
                        && !status.state.knowsProducer(batch.getLong(at + BatchHeader.PRODUCER_ID));
        return addsState ? context.budget().get().admit("another idempotent producer") : null;
    }

    private Verdict judge(ByteBuf batch, @Nullable MarkerAppend marker) {
        return marker == null
                ? status.state.judge(batch, batch.readerIndex())
                : status.state.judge(marker.marker(), marker.transactionVersion());
    }

    /**
     * Handles a batch that is not its producer's next. A duplicate gets its original offsets, and
     * any other batch is refused.
     */
    private boolean judged(Verdict verdict, ByteBuf batch, Placement into) {
        if (verdict != Verdict.DUPLICATE) {
            String message = log.label() + ": " + describe(batch, batch.readerIndex());
            return into.refused(new Refusal(verdict.reason(), message));
        }
        DuplicateBatch earlier = status.state.duplicate();
        return into.placed(
                earlier.baseOffset, earlier.endOffset, earlier.logAppendTimeMillis, true);
    }

    private static String describe(ByteBuf batch, int at) {
        return "refused the batch of producer "
                + batch.getLong(at + BatchHeader.PRODUCER_ID)
                + " with epoch "
                + batch.getShort(at + BatchHeader.PRODUCER_EPOCH)
                + " and sequence number "
                + batch.getInt(at + BatchHeader.BASE_SEQUENCE);
    }

    private boolean place(
            RingChunk chunk,
            ByteBuf batches,
            @Nullable MarkerAppend marker,
            EngineWriter target,
            Placement into) {
        int bytes = batches.readableBytes();
        int first = chunk.limit();
        int epoch = status.leaderEpoch;
        long base = status.logEnd;
        long time = log.settings().logAppendTime() ? context.clock().wallMillis() : -1;
        if (marker != null && marker.marker().commit()) {
            TransactionMarker.stampFirstOffset(
                    batches, status.state.openFrom(marker.marker().producerId()));
        }
        chunk.memory.setBytes(first, batches, batches.readerIndex(), bytes);
        long next = stamp.stamp(chunk, first, first + bytes, base, epoch, time);
        if (marker != null) {
            status.state.remember(marker.marker(), base, context.clock().wallMillis());
        } else if (AppendCheck.produced(batches, batches.readerIndex())) {
            status.state.remember(chunk.view, first, time, context.clock().wallMillis());
        }
        status.state.placed(epoch, base, bytes);
        chunk.publish(first + bytes, next, context.clock().nanoTime());
        status.logEnd = next;
        if (!rounds.advance(next, Progress.SEQUENCED, log.settings().durability())) {
            status.restable(); // a transaction may have begun or ended
        }
        target.addUnwritten(bytes);
        rounds.enqueue(target);
        return into.placed(base, next, time, epoch);
    }
}
