// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.read;

import io.mortise.kernel.delivery.message.BatchWalk.BatchAction;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.MessageBatches;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.FetchedBatches;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks one reader's progress through a log in the order in which messages become visible. The
 * reader skips transactional batches. At a commit marker it rewinds to the transaction's first
 * record, delivers that producer's batches up to the marker, and continues after the marker. An
 * open transaction therefore blocks no other records, and a {@link LogPosition} is the only state
 * that must be stored. Not thread-safe.
 */
public final class CommitOrder {
    /** The commit marker at {@code offset}. */
    private record Commit(long offset, long producerId, long firstOffset) {}

    // The current position; see {@link LogPosition}.
    private long offset;
    private long within;

    /** The transaction that is being delivered, or null while the reader moves forward normally. */
    private @Nullable Commit inside;

    /** The commit marker at which the last walk ended, or null. */
    private @Nullable Commit met;

    /** The offset ranges of skipped batches by producer id, kept until the producer's marker. */
    private Map<Long, BatchRanges> passed = Map.of();

    /** The offset below which {@link #passed} has no information. */
    private long passedFrom;

    private int stepBytes = LogReader.STEP_BYTES;

    // The number of bytes of the last read that were used.
    private int usedBytes;
    private boolean wentBack;

    public CommitOrder(LogPosition from) {
        this.offset = from.offset();
        this.within = from.within();
        this.passedFrom = offset;
    }

    /**
     * Creates a copy for a reader that stops at the record being delivered. Both instances share
     * the ranges of open transactions. This is safe because the copy never overtakes this instance,
     * and so never adds to those ranges.
     */
    public CommitOrder fork(LogPosition shown) {
        var fork = new CommitOrder(shown);
        fork.inside = inside;
        fork.passed = passed.isEmpty() ? Map.of() : new HashMap<>(passed);
        fork.passedFrom = passedFrom;
        return fork;
    }

    public LogPosition position() {
        return new LogPosition(offset, within);
    }

    /** Returns the offset below which all records that became visible have been delivered. */
    public long offset() {
        return offset;
    }

    /** Returns true if the reader is inside the transaction whose marker is at {@link #offset}. */
    public boolean inTransaction() {
        return within != LogPosition.OUTSIDE;
    }

    /** Returns the next offset to read. */
    public long next() {
        return inside == null ? offset : within;
    }

    /**
     * Returns the offset of the first skipped batch that the reader may rewind to, or {@link
     * Long#MAX_VALUE} if there is none.
     */
    public long firstPassed() {
        return passed.values().stream().mapToLong(it -> it.next(0)).min().orElse(Long.MAX_VALUE);
    }

    /** Returns true if the reader has rewound, so that {@link #next} is inside a transaction. */
    public boolean isRewound() {
        return inside != null;
    }

    /** Sets the offset at which the record being delivered became visible. */
    public void label(RecordView record) {
        if (inside != null) {
            record.committedAt(offset);
        }
    }

    /**
     * Begins a read and returns the number of bytes to request. While the reader seeks back and
     * forth, this is twice the number of bytes used from the previous read, which keeps the bytes
     * read proportional to the bytes delivered.
     */
    public int beginRead(int mostBytes) {
        int earned = wentBack ? usedBytes : Math.max(usedBytes, stepBytes);
        stepBytes = Math.clamp(2L * earned, 1, mostBytes);
        usedBytes = 0;
        wentBack = inside != null;
        return stepBytes;
    }

    /**
     * Returns the action for the batch at {@code index}, which is the next batch of a walk that
     * started at {@link #next}.
     *
     * @param limit the offset from which a transactional batch or marker ends the walk
     */
    public BatchAction classify(ByteBuf bytes, int index, long limit) {
        Commit commit = inside;
        if (commit != null) {
            return meetsInside(commit, bytes, index);
        }
        usedBytes += BatchFormat.sizeBytes(bytes, index);
        if (!MessageBatches.isTransactionalOrControl(bytes, index)) {
            return BatchAction.SHOW;
        }
        long base = BatchFormat.baseOffset(bytes, index);
        if (base >= limit) {
            return BatchAction.STOP;
        }
        if (BatchFormat.control(bytes, index)) {
            return meetsMarker(base, bytes, index);
        }
        if (passed.isEmpty()) {
            passed = new HashMap<>(4);
        }
        passed.computeIfAbsent(BatchFormat.producerId(bytes, index), any -> new BatchRanges())
                .add(base, BatchFormat.nextOffset(bytes, index));
        return BatchAction.PASS;
    }

    /**
     * Returns true if a verdict of {@link #classify} has postponed a batch until its transaction
     * commits.
     */
    public boolean postponed(BatchAction verdict, ByteBuf bytes, int index) {
        return verdict == BatchAction.PASS && inside == null && !BatchFormat.control(bytes, index);
    }

    private BatchAction meetsMarker(long base, ByteBuf bytes, int index) {
        long producerId = BatchFormat.producerId(bytes, index);
        TransactionMarker marker = TransactionMarker.read(bytes, index);
        if (marker == null || !marker.commit()) {
            forget(producerId);
            return BatchAction.PASS;
        }
        long first = TransactionMarker.firstOffset(bytes, index);
        if (first == TransactionMarker.NO_FIRST_OFFSET) {
            // Without a first offset in the marker, continue the transaction or scan the skipped
            // range.
            first = inTransaction() && base == offset ? within : passedFrom;
        }
        met = new Commit(base, producerId, first);
        return BatchAction.STOP;
    }

    private BatchAction meetsInside(Commit commit, ByteBuf bytes, int index) {
        long base = BatchFormat.baseOffset(bytes, index);
        if (base >= offset) {
            return BatchAction.STOP;
        }
        boolean own =
                BatchFormat.producerId(bytes, index) == commit.producerId
                        && BatchFormat.transactional(bytes, index)
                        && !BatchFormat.control(bytes, index);
        if (own || nextOf(commit, base) == base) {
            usedBytes += BatchFormat.sizeBytes(bytes, index);
        }
        return own ? BatchAction.SHOW : BatchAction.PASS;
    }

    /** Returns the first offset at or after {@code from} that may belong to the transaction. */
    private long nextOf(Commit commit, long from) {
        if (from < passedFrom) {
            return from;
        }
        BatchRanges ranges = passed.get(commit.producerId);
        return ranges == null ? Long.MAX_VALUE : ranges.next(from);
    }

    private void forget(long producerId) {
        if (!passed.isEmpty()) {
            passed.remove(producerId);
        }
    }

    /** Marks the offsets from {@link #next} to {@code end} (exclusive) as processed. */
    public void doneBelow(long end) {
        if (inside != null) {
            within = Math.max(within, end);
        } else if (end > offset) {
            offset = end;
            within = LogPosition.OUTSIDE;
        }
    }

    /**
     * Advances the position after a walk has processed {@code batches} up to {@code end}
     * (exclusive).
     *
     * @return true if a transaction began or ended there and the same batches contain the next
     *     offset to read
     */
    public boolean walked(FetchedBatches batches, long end) {
        return moveTo(end) && next() >= batches.baseOffset() && next() < batches.nextOffset();
    }

    private boolean moveTo(long end) {
        doneBelow(end);
        boolean enters = met != null && met.offset == offset;
        if (enters) {
            inside = met;
            within = Math.max(within, met.firstOffset);
            wentBack = true;
        }
        met = null;
        Commit commit = inside;
        if (commit == null) {
            return false;
        }
        within = nextOf(commit, within);
        if (within < offset) {
            return enters;
        }
        inside = null;
        forget(commit.producerId);
        doneBelow(offset + 1);
        return true;
    }

    /**
     * Skips the offsets below {@code end}, which can no longer be read.
     *
     * @return the number of skipped offsets
     */
    public long lose(long end) {
        long lost = (inside == null ? end : Math.min(end, offset)) - next();
        if (lost <= 0) {
            return 0;
        }
        moveTo(end);
        forgetPassed(); // the lost range may have contained markers
        return lost;
    }

    /**
     * Rewinds after the log was truncated to {@code end}. {@link Long#MAX_VALUE} means no
     * truncation.
     */
    public void truncateTo(long end) {
        if (end <= offset) {
            offset = end;
            within = LogPosition.OUTSIDE;
            inside = null;
        }
        if (end != Long.MAX_VALUE) {
            forgetPassed();
        }
    }

    /**
     * Discards the ranges of skipped batches, because they may be incomplete for open transactions.
     */
    public void forgetPassed() {
        passed = Map.of();
        passedFrom = offset;
        met = null;
    }
}
