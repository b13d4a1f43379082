// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.kernel.partition.ProducerStates.DuplicateBatch;
import io.mortise.kernel.partition.ProducerStates.Verdict;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.mortise.spi.broker.Partition.Producer;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What a log knows beyond its batches, and when a picture of it goes to the state file. Guarded by
 * the partition's lock.
 */
final class LogState {
    private final long snapshotBytes;
    private PartitionState known = PartitionState.empty(0);
    private long bytesSinceSnapshot;
    private byte @Nullable [] snapshot;
    private long snapshotOffset;

    /** A round failed: this knows batches that are gone. */
    private boolean damaged;

    /**
     * @param snapshotBytes a picture is due after so many bytes
     */
    LogState(long snapshotBytes) {
        this.snapshotBytes = snapshotBytes;
    }

    /** Takes what was found in the log. */
    void become(PartitionState found) {
        if (damaged) {
            found.producers().expectAgain(known.producers(), found.offset());
        }
        known = found;
    }

    /** A new leadership begins with what is known now. */
    void lead(int leaderEpoch, long endOffset) {
        known.epochs().begin(leaderEpoch, endOffset);
        bytesSinceSnapshot = 0;
        snapshot = null;
        damaged = false;
    }

    /** What is known is not to be kept. */
    void damage() {
        damaged = true;
        snapshot = null;
        bytesSinceSnapshot = 0;
    }

    /** How the marker stands to what is known of its producer. */
    Verdict judge(TransactionMarker marker, int transactionVersion) {
        return known.producers().judge(marker, transactionVersion);
    }

    /** How the idempotent batch at {@code at} stands to what is known. */
    Verdict judge(ByteBuf batch, int at) {
        return known.producers()
                .judge(
                        batch.getLong(at + BatchHeader.PRODUCER_ID),
                        batch.getShort(at + BatchHeader.PRODUCER_EPOCH),
                        batch.getInt(at + BatchHeader.BASE_SEQUENCE),
                        batch.getInt(at + BatchHeader.LAST_OFFSET_DELTA),
                        (batch.getShort(at + BatchHeader.ATTRIBUTES) & BatchHeader.TRANSACTIONAL)
                                != 0);
    }

    /** Where a producer's open transaction began; {@link ProducerState#NONE_OPEN} without one. */
    long openFrom(long producerId) {
        return known.producers().openFrom(producerId);
    }

    /** The earlier batch, after the verdict DUPLICATE. */
    DuplicateBatch duplicate() {
        return known.producers().duplicate();
    }

    /** Remembers the producer's batch at {@code at}, which is stamped. */
    void remember(ByteBuffer view, int at, long logAppendTimeMillis, long nowMillis) {
        known.remember(view, at, logAppendTimeMillis, nowMillis, true);
    }

    /** Remembers the marker at {@code offset}. */
    void remember(TransactionMarker marker, long offset, long nowMillis) {
        known.remember(marker, offset, nowMillis);
    }

    /** Batches of that many bytes were placed from {@code baseOffset} on. */
    void placed(int leaderEpoch, long baseOffset, int bytes) {
        known.epochs().begin(leaderEpoch, baseOffset);
        bytesSinceSnapshot += bytes;
    }

    /** Batches of that many bytes were found behind the state file. */
    void replayed(long bytes) {
        bytesSinceSnapshot += bytes;
    }

    long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    Transactions transactions() {
        return known.transactions();
    }

    /** As {@link Transactions#forget}. */
    boolean forget(Set<Long> markerOffsets) {
        boolean forgot = known.transactions().forget(markerOffsets);
        if (forgot && snapshot != null) {
            snapshot = null; // that one knows them still
            wantPicture();
        }
        return forgot;
    }

    /** Has a picture be due now. */
    void wantPicture() {
        bytesSinceSnapshot = Math.max(bytesSinceSnapshot, snapshotBytes);
    }

    /**
     * The producers that may come back, and where each was last, of what stays whatever happens.
     *
     * @param durableEnd what lies at or past it may be gone tomorrow, and the batch before be the
     *     last
     */
    LastBatches lastBatches(long durableEnd) {
        var last = new LastBatches();
        known.producers()
                .each((id, it) -> last.add(id, it.epoch(), it.lastOffsetBelow(durableEnd)));
        return last;
    }

    int producerCount() {
        return known.producers().size();
    }

    boolean knowsProducer(long producerId) {
        return known.producers().contains(producerId);
    }

    List<Producer> producers() {
        List<Producer> all = new ArrayList<>();
        known.producers().each((id, it) -> all.add(it.describe(id)));
        return all;
    }

    void expireProducers(long beforeMillis) {
        known.producers().expire(beforeMillis);
    }

    void advanceStart(long offset) {
        known.epochs().advanceStart(offset);
        known.transactions().advanceStart(offset);
    }

    EpochEnd endOf(int epoch, long logEndOffset) {
        return known.epochs().endOf(epoch, logEndOffset);
    }

    /** Whether {@link #picture} may have something to write. */
    boolean pictureDue(long durableOffset) {
        return snapshot == null
                ? bytesSinceSnapshot >= snapshotBytes
                : snapshotOffset <= durableOffset;
    }

    /**
     * A picture whose batches are all durable; null if there is none (yet) that is worth writing.
     *
     * @param last whether the log is about to be closed
     */
    byte @Nullable [] picture(boolean last, long endOffset, long durableOffset) {
        if (damaged) {
            return null;
        }
        boolean due = snapshot == null && bytesSinceSnapshot >= snapshotBytes;
        if (last ? bytesSinceSnapshot > 0 : due) {
            snapshot =
                    new PartitionState(
                                    endOffset,
                                    known.epochs(),
                                    known.producers(),
                                    known.transactions())
                            .encode();
            snapshotOffset = endOffset;
            bytesSinceSnapshot = 0;
        }
        byte[] picture = snapshot;
        if (picture == null || snapshotOffset > durableOffset) {
            return null;
        }
        snapshot = null;
        return picture;
    }
}
