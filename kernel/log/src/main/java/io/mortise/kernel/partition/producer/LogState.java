// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.kernel.partition.producer.ProducerStates.DuplicateBatch;
import io.mortise.kernel.partition.producer.ProducerStates.Verdict;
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
 * Holds the producer, transaction and epoch state of a log, and decides when a snapshot of it is
 * written to the state file. Guarded by the partition's lock.
 */
public final class LogState {
    private final long snapshotBytes;
    private PartitionState known = PartitionState.empty(0);
    private long bytesSinceSnapshot;
    private byte @Nullable [] snapshot;
    private long snapshotOffset;

    /** True after a failed round, when the state may cover batches that are not in the log. */
    private boolean damaged;

    /**
     * Creates an empty state.
     *
     * @param snapshotBytes the number of appended bytes after which a snapshot is due
     */
    public LogState(long snapshotBytes) {
        this.snapshotBytes = snapshotBytes;
    }

    /** Replaces the state with the one recovered from the log. */
    public void restore(PartitionState found) {
        if (damaged) {
            found.producers().restoreExpectedSequences(known.producers(), found.offset());
        }
        known = found;
    }

    /** Starts a new leader epoch with the current state. */
    public void lead(int leaderEpoch, long endOffset) {
        known.epochs().begin(leaderEpoch, endOffset);
        bytesSinceSnapshot = 0;
        snapshot = null;
        damaged = false;
    }

    /** Marks the state as unreliable, so that no snapshot of it is written. */
    public void invalidate() {
        damaged = true;
        snapshot = null;
        bytesSinceSnapshot = 0;
    }

    /** Validates a transaction marker against the state of its producer. */
    public Verdict validate(TransactionMarker marker, int transactionVersion) {
        return known.producers().validate(marker, transactionVersion);
    }

    /** Validates the idempotent batch at {@code at} against the state of its producer. */
    public Verdict validate(ByteBuf batch, int at) {
        return known.producers()
                .validate(
                        batch.getLong(at + BatchHeader.PRODUCER_ID),
                        batch.getShort(at + BatchHeader.PRODUCER_EPOCH),
                        batch.getInt(at + BatchHeader.BASE_SEQUENCE),
                        batch.getInt(at + BatchHeader.LAST_OFFSET_DELTA),
                        (batch.getShort(at + BatchHeader.ATTRIBUTES) & BatchHeader.TRANSACTIONAL)
                                != 0);
    }

    /**
     * Returns the first offset of a producer's open transaction, or {@link ProducerState#NONE_OPEN}
     * if it has none.
     */
    public long openFrom(long producerId) {
        return known.producers().openFrom(producerId);
    }

    /** Returns the original batch after the verdict {@code DUPLICATE}. */
    public DuplicateBatch duplicate() {
        return known.producers().duplicate();
    }

    /** Updates the producer state with the batch at {@code at}, whose offsets are assigned. */
    public void remember(ByteBuffer view, int at, long logAppendTimeMillis, long nowMillis) {
        known.remember(view, at, logAppendTimeMillis, nowMillis, true);
    }

    /** Updates the producer and transaction state with the marker at {@code offset}. */
    public void remember(TransactionMarker marker, long offset, long nowMillis) {
        known.remember(marker, offset, nowMillis);
    }

    /** Records an append of {@code bytes} that starts at {@code baseOffset}. */
    public void placed(int leaderEpoch, long baseOffset, int bytes) {
        known.epochs().begin(leaderEpoch, baseOffset);
        bytesSinceSnapshot += bytes;
    }

    /** Updates the state with the batch at {@code at}, which another node has sequenced. */
    public void copied(ByteBuffer view, int at, long nowMillis) {
        known.replay(view, at, nowMillis, true);
        bytesSinceSnapshot += BatchHeader.sizeInBytes(view, at);
    }

    /** Returns the leader epoch of an offset in the log, or -1 if it is unknown. */
    public int epochAt(long offset) {
        return known.epochs().epochAt(offset);
    }

    /** Counts replayed bytes, which the state file does not cover, towards the next snapshot. */
    public void replayed(long bytes) {
        bytesSinceSnapshot += bytes;
    }

    public long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    public StubIndex stubs() {
        return known.stubs();
    }

    public Transactions transactions() {
        return known.transactions();
    }

    /** See {@link Transactions#forget}. */
    public boolean forget(Set<Long> markerOffsets) {
        boolean forgot = known.transactions().forget(markerOffsets);
        if (forgot && snapshot != null) {
            snapshot = null; // the pending snapshot still contains these transactions
            requestSnapshot();
        }
        return forgot;
    }

    /** Makes a snapshot due immediately. */
    public void requestSnapshot() {
        bytesSinceSnapshot = Math.max(bytesSinceSnapshot, snapshotBytes);
    }

    /**
     * Returns the last durable batch of each known producer, which compaction must keep.
     *
     * @param durableEnd batches at or above this offset may still be lost, which would make an
     *     earlier batch the producer's last
     */
    public LastBatches lastBatches(long durableEnd) {
        var last = new LastBatches();
        known.producers()
                .each((id, it) -> last.add(id, it.epoch(), it.lastOffsetBelow(durableEnd)));
        return last;
    }

    public int producerCount() {
        return known.producers().size();
    }

    public boolean knowsProducer(long producerId) {
        return known.producers().contains(producerId);
    }

    public List<Producer> producers() {
        List<Producer> all = new ArrayList<>();
        known.producers().each((id, it) -> all.add(it.describe(id)));
        return all;
    }

    public void expireProducers(long beforeMillis) {
        known.producers().expire(beforeMillis);
    }

    public void advanceStart(long offset) {
        known.epochs().advanceStart(offset);
        known.transactions().advanceStart(offset);
    }

    public EpochEnd endOf(int epoch, long logEndOffset) {
        return known.epochs().endOf(epoch, logEndOffset);
    }

    /** Returns true if {@link #takeSnapshot} may return a snapshot. */
    public boolean isSnapshotDue(long durableOffset) {
        return snapshot == null
                ? bytesSinceSnapshot >= snapshotBytes
                : snapshotOffset <= durableOffset;
    }

    /**
     * Returns an encoded snapshot to write, or null if none is due or if the batches that it covers
     * are not all durable yet.
     *
     * @param last true if the log is about to be closed
     */
    public byte @Nullable [] takeSnapshot(boolean last, long endOffset, long durableOffset) {
        if (damaged) {
            return null;
        }
        boolean due = snapshot == null && bytesSinceSnapshot >= snapshotBytes;
        if (last ? bytesSinceSnapshot > 0 : due) {
            snapshot = known.at(endOffset).encode();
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
