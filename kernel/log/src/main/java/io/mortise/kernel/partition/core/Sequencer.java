// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.partition.producer.LogState;
import io.mortise.kernel.partition.producer.ProducerStates.DuplicateBatch;
import io.mortise.kernel.partition.producer.ProducerStates.Verdict;
import io.mortise.kernel.partition.ring.BatchStamp;
import io.mortise.kernel.partition.ring.Ring;
import io.mortise.kernel.partition.ring.RingChunk;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Validates the appends of one partition, assigns their offsets and copies them into the ring. It
 * is a part of {@link LogStateMachine}, which calls {@link #sequence} with its lock held.
 */
public final class Sequencer {
    /** The number of producers that a partition accepts even when the heap is full. */
    private static final int PRODUCERS_AT_FULL_HEAP = 16;

    /** The result of {@link #copy} if the ring or the writer has no room. */
    static final long NO_ROOM = -1;

    private final PartitionInfo log;
    private final PartitionContext context;
    private final Ring ring;
    private final LogState state;
    private final boolean holdsClientRecords;
    private final Refusal ringFull;
    private final Refusal writerBehind;
    private final Refusal offsetsExhausted;
    private final BatchStamp stamp = new BatchStamp();

    Sequencer(PartitionInfo log, PartitionContext context, Ring ring, LogState state) {
        this.log = log;
        this.context = context;
        this.ring = ring;
        this.state = state;
        this.holdsClientRecords = !log.topic().internal();
        PartitionOptions options = context.options();
        this.ringFull =
                busy("the append buffer of " + options.ringBytes() + " bytes is full. Try again");
        this.writerBehind =
                busy(
                        "the limit of "
                                + options.unwrittenBytes()
                                + " bytes waiting to be written is reached. Try again");
        this.offsetsExhausted =
                busy("more offsets must be reserved before appends can continue. Try again");
    }

    private Refusal busy(String why) {
        return new Refusal(Reason.BUSY, log.label() + ": " + why);
    }

    /** Describes an append other than that of a client's or the broker's records. */
    public sealed interface SpecialAppend {}

    /** One batch of a link, which must get the given base offset. */
    public record CopyAppend(String owner, long baseOffset) implements SpecialAppend {}

    /**
     * A transaction marker to append.
     *
     * @param transactionVersion the producer's transaction protocol version; from version 2, a
     *     marker increments the producer epoch
     */
    public record MarkerAppend(TransactionMarker marker, int transactionVersion)
            implements SpecialAppend {}

    /** Returns true if an append was refused for lack of ring memory. */
    @SuppressWarnings("ReferenceEquality") // ringFull is a sentinel instance
    boolean isRingFull(Placement placement) {
        return placement.refusal() == ringFull;
    }

    Refusal fenced(int leaderEpoch, int expectedEpoch) {
        return new Refusal(
                Reason.FENCED_EPOCH,
                log.label()
                        + ": the leader epoch is "
                        + leaderEpoch
                        + ", but the append expected "
                        + expectedEpoch);
    }

    /**
     * Places batches at the end of the log, unless they are refused or repeat an earlier append.
     *
     * @param offsetBound the end of the offsets that may be assigned
     * @param into receives the offsets or the refusal
     * @return false if the batches were refused
     */
    boolean sequence(
            ByteBuf batches,
            @Nullable SpecialAppend special,
            int epoch,
            long logEnd,
            long offsetBound,
            EngineWriter target,
            Placement into) {
        MarkerAppend marker = special instanceof MarkerAppend it ? it : null;
        String owner = log.settings().linkOwner();
        // Without gaps, a batch has more bytes than offsets.
        long maxOffsets = batches.readableBytes();
        if (special instanceof CopyAppend copy) {
            if (!copy.owner().equals(owner) || copy.baseOffset() != logEnd) {
                return into.refused(misplaced(copy, logEnd));
            }
            maxOffsets = BatchFormat.lastOffsetDelta(batches, batches.readerIndex()) + 1L;
        } else if (owner != null && marker == null) {
            return into.refused(LinkOwner.readOnly(log.topic().name(), owner));
        } else if (owner != null && state.openFrom(marker.marker().producerId()) < 0) {
            // The transaction's records were refused, and its marker would take a copied offset.
            return into.placed(logEnd, logEnd, -1, true);
        }
        if (AppendCheck.produced(batches, batches.readerIndex())) {
            Verdict verdict = validate(batches, marker);
            if (verdict != Verdict.IN_ORDER) {
                return handleUnexpectedSequence(verdict, batches, into);
            }
            Refusal refusal = marker == null ? admitProducer(batches) : null;
            if (refusal != null) {
                return into.refused(refusal);
            }
        }
        String fullDisk = target.disk().refusalMessage();
        if (fullDisk != null && marker == null && holdsClientRecords) {
            return into.refused(log.cannotWrite(fullDisk));
        }
        String overLimit = marker == null ? target.refusal(batches.readableBytes()) : null;
        if (overLimit != null) {
            return into.refused(log.cannotWrite(overLimit));
        }
        if (!target.admits(batches.readableBytes())) {
            return into.refused(writerBehind);
        }
        if (logEnd + maxOffsets > offsetBound) {
            return into.refused(offsetsExhausted);
        }
        RingChunk chunk = ring.reserve(batches.readableBytes(), logEnd);
        return chunk == null
                ? into.refused(ringFull)
                : place(chunk, batches, special, epoch, logEnd, into);
    }

    private Refusal misplaced(CopyAppend copy, long logEnd) {
        return new Refusal(
                Reason.NOT_READY,
                copy.baseOffset() == logEnd
                        ? log.label() + " does not belong to link '" + copy.owner() + "'"
                        : "%s ends at offset %d, but link '%s' expected %d"
                                .formatted(log.label(), logEnd, copy.owner(), copy.baseOffset()));
    }

    /**
     * Checks that committed batches are the leader's own next ones, and returns their end offset.
     *
     * @throws IllegalStateException if they are not
     */
    long confirm(ByteBuffer batches, int leaderEpoch, long highWatermark, long logEnd) {
        long end = highWatermark;
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeInBytes(batches, at)) {
            if (BatchHeader.leaderEpoch(batches, at) != leaderEpoch
                    || BatchHeader.baseOffset(batches, at) != end
                    || BatchHeader.lastOffset(batches, at) >= logEnd) {
                throw mismatch(
                        batches,
                        at,
                        "it leads in epoch "
                                + leaderEpoch
                                + " and has committed up to offset "
                                + end);
            }
            end = BatchHeader.lastOffset(batches, at) + 1;
        }
        return end;
    }

    /**
     * Places committed batches of another leader at the end of the log. Batches below the end are
     * skipped, because a restart applies entries again that the engine has already stored.
     *
     * @param comparableFrom the offset from which a skipped batch must have the epoch that the log
     *     has recorded for it
     * @return the new log end offset, or {@link #NO_ROOM}
     * @throws IllegalStateException if the batches leave a gap or contradict the log
     */
    long copy(ByteBuffer batches, long comparableFrom, long logEnd, EngineWriter target) {
        int at = batches.position();
        for (;
                at < batches.limit() && BatchHeader.lastOffset(batches, at) < logEnd;
                at += BatchHeader.sizeInBytes(batches, at)) {
            long base = BatchHeader.baseOffset(batches, at);
            // The epoch is unknown if the state file has a later start offset than the checkpoint.
            int epoch = base < comparableFrom ? -1 : state.epochAt(base);
            if (epoch >= 0 && epoch != BatchHeader.leaderEpoch(batches, at)) {
                throw mismatch(batches, at, "it has epoch " + epoch + " at that offset");
            }
        }
        int bytes = batches.limit() - at;
        if (bytes == 0) {
            return logEnd;
        }
        if (BatchHeader.baseOffset(batches, at) != logEnd) {
            throw mismatch(batches, at, "it ends at offset " + logEnd);
        }
        RingChunk chunk = target.admits(bytes) ? ring.reserve(bytes, logEnd) : null;
        if (chunk == null) {
            return NO_ROOM;
        }
        int first = chunk.limit();
        chunk.view.put(first, batches, at, bytes);
        long end = logEnd;
        long nowMillis = context.clock().wallMillis();
        for (int next = first;
                next < first + bytes;
                next += BatchHeader.sizeInBytes(chunk.view, next)) {
            chunk.index(next, end);
            state.copied(chunk.view, next, nowMillis);
            end = BatchHeader.lastOffset(chunk.view, next) + 1;
        }
        log.setStubEnd(state.stubs().end());
        chunk.publish(first + bytes, end, context.clock().nanoTime());
        target.addUnwritten(bytes);
        return end;
    }

    private IllegalStateException mismatch(ByteBuffer batches, int at, String why) {
        return new IllegalStateException(
                "%s cannot apply the committed batch with offset %d and epoch %d, because %s"
                        .formatted(
                                log,
                                BatchHeader.baseOffset(batches, at),
                                BatchHeader.leaderEpoch(batches, at),
                                why));
    }

    private @Nullable Refusal admitProducer(ByteBuf batch) {
        int at = batch.readerIndex();
        boolean addsState =
                state.producerCount() >= PRODUCERS_AT_FULL_HEAP
                        && holdsClientRecords
                        && !BatchStub.isBrokerBuilt(batch, at)
                        && !state.knowsProducer(batch.getLong(at + BatchHeader.PRODUCER_ID));
        return addsState ? context.budget().get().admit("another idempotent producer") : null;
    }

    private Verdict validate(ByteBuf batch, @Nullable MarkerAppend marker) {
        return marker == null
                ? state.validate(batch, batch.readerIndex())
                : state.validate(marker.marker(), marker.transactionVersion());
    }

    /**
     * Handles a batch that is not its producer's next. A duplicate gets its original offsets, and
     * any other batch is refused.
     */
    private boolean handleUnexpectedSequence(Verdict verdict, ByteBuf batch, Placement into) {
        if (verdict != Verdict.DUPLICATE) {
            String message = log.label() + ": " + describe(batch, batch.readerIndex());
            return into.refused(new Refusal(verdict.reason(), message));
        }
        DuplicateBatch earlier = state.duplicate();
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
            @Nullable SpecialAppend special,
            int epoch,
            long base,
            Placement into) {
        MarkerAppend marker = special instanceof MarkerAppend it ? it : null;
        int bytes = batches.readableBytes();
        int first = chunk.limit();
        long now = context.clock().wallMillis();
        long time = log.settings().logAppendTime() && !(special instanceof CopyAppend) ? now : -1;
        if (marker != null && marker.marker().commit()) {
            TransactionMarker.stampFirstOffset(
                    batches, state.openFrom(marker.marker().producerId()));
        }
        chunk.memory.setBytes(first, batches, batches.readerIndex(), bytes);
        long next = stamp.stamp(chunk, first, first + bytes, base, epoch, time, now);
        if (marker != null) {
            state.remember(marker.marker(), base, now);
        } else if (AppendCheck.produced(batches, batches.readerIndex())) {
            state.remember(chunk.view, first, time, now);
        }
        state.placed(epoch, base, bytes);
        if (BatchStub.isStub(chunk.view, first)) {
            state.stubs().add(chunk.view, first);
            log.setStubEnd(next);
        }
        chunk.publish(first + bytes, next, context.clock().nanoTime());
        return into.placed(base, next, time, epoch);
    }
}
