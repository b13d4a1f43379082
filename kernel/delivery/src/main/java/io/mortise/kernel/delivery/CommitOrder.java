// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import io.mortise.kernel.delivery.BatchWalk.Verdict;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.FetchedBatches;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * One reader's way through a log in the order in which messages become visible. It passes over the
 * batches of transactions; at a commit marker it goes back to the transaction's first record, shows
 * that producer's batches up to the marker, and goes on behind it. So an open transaction holds
 * back nothing, and a {@link LogPosition} is all that has to be kept. One thread at a time.
 */
final class CommitOrder {
    /** The commit marker at {@code offset}. */
    private record Commit(long offset, long producerId, long firstOffset) {}

    // The position.
    private long offset;
    private long within;

    /** The transaction that is being shown; null while it goes along the log. */
    private @Nullable Commit inside;

    /** The marker at which the last walk ended. */
    private @Nullable Commit met;

    /** Where the batches lie that it passed over, by producer, until their marker. */
    private Map<Long, BatchRanges> passed = Map.of();

    /** Of batches below, {@link #passed} knows nothing. */
    private long passedFrom;

    private int stepBytes = LogReader.STEP_BYTES;

    // Of the last read.
    private int usedBytes;
    private boolean wentBack;

    CommitOrder(LogPosition from) {
        this.offset = from.offset();
        this.within = from.within();
        this.passedFrom = offset;
    }

    /**
     * For a reader that stays at the record which this one is showing. The two share what they know
     * of open transactions: the other never overtakes this one, so it adds nothing to that.
     */
    CommitOrder fork(LogPosition shown) {
        var fork = new CommitOrder(shown);
        fork.inside = inside;
        fork.passed = passed.isEmpty() ? Map.of() : new HashMap<>(passed);
        fork.passedFrom = passedFrom;
        return fork;
    }

    LogPosition position() {
        return new LogPosition(offset, within);
    }

    /** All that became visible below was shown. */
    long offset() {
        return offset;
    }

    /** Whether it is in the middle of the transaction whose marker lies at {@link #offset}. */
    boolean inTransaction() {
        return within != LogPosition.OUTSIDE;
    }

    /** Where to read on. */
    long next() {
        return inside == null ? offset : within;
    }

    /** The first batch that it passed over and may come back to; {@link Long#MAX_VALUE}: none. */
    long firstPassed() {
        return passed.values().stream().mapToLong(it -> it.next(0)).min().orElse(Long.MAX_VALUE);
    }

    /** Whether {@link #next} lies back in a transaction. */
    boolean back() {
        return inside != null;
    }

    /** Tells a record that is shown now where it became visible. */
    void label(RecordView record) {
        if (inside != null) {
            record.committedAt(offset);
        }
    }

    /**
     * Begins a read, and says how much to ask for. While it jumps about in the log, that is twice
     * what was of use last time: so what is read stays in proportion to what is shown.
     */
    int beginRead(int mostBytes) {
        int earned = wentBack ? usedBytes : Math.max(usedBytes, stepBytes);
        stepBytes = Math.clamp(2L * earned, 1, mostBytes);
        usedBytes = 0;
        wentBack = inside != null;
        return stepBytes;
    }

    /**
     * Judges the batch at {@code index}, the next of a walk that began at {@link #next}.
     *
     * @param limit no transaction is looked at from this offset on
     */
    Verdict meets(ByteBuf bytes, int index, long limit) {
        Commit commit = inside;
        if (commit != null) {
            return meetsInside(commit, bytes, index);
        }
        usedBytes += BatchFormat.sizeBytes(bytes, index);
        if (!MessageBatches.special(bytes, index)) {
            return Verdict.SHOW;
        }
        long base = BatchFormat.baseOffset(bytes, index);
        if (base >= limit) {
            return Verdict.STOP;
        }
        if (BatchFormat.control(bytes, index)) {
            return meetsMarker(base, bytes, index);
        }
        if (passed.isEmpty()) {
            passed = new HashMap<>(4);
        }
        passed.computeIfAbsent(BatchFormat.producerId(bytes, index), any -> new BatchRanges())
                .add(base, BatchFormat.nextOffset(bytes, index));
        return Verdict.PASS;
    }

    /**
     * Returns true if a verdict of {@link #meets} has postponed a batch until its transaction
     * commits.
     */
    boolean postponed(Verdict verdict, ByteBuf bytes, int index) {
        return verdict == Verdict.PASS && inside == null && !BatchFormat.control(bytes, index);
    }

    private Verdict meetsMarker(long base, ByteBuf bytes, int index) {
        long producerId = BatchFormat.producerId(bytes, index);
        TransactionMarker marker = TransactionMarker.read(bytes, index);
        if (marker == null || !marker.commit()) {
            forget(producerId);
            return Verdict.PASS;
        }
        long first = TransactionMarker.firstOffset(bytes, index);
        if (first == TransactionMarker.NO_FIRST_OFFSET) {
            // Where the marker does not say, it is the rest of what was begun or passed over.
            first = inTransaction() && base == offset ? within : passedFrom;
        }
        met = new Commit(base, producerId, first);
        return Verdict.STOP;
    }

    private Verdict meetsInside(Commit commit, ByteBuf bytes, int index) {
        long base = BatchFormat.baseOffset(bytes, index);
        if (base >= offset) {
            return Verdict.STOP;
        }
        boolean own =
                BatchFormat.producerId(bytes, index) == commit.producerId
                        && BatchFormat.transactional(bytes, index)
                        && !BatchFormat.control(bytes, index);
        if (own || nextOf(commit, base) == base) {
            usedBytes += BatchFormat.sizeBytes(bytes, index);
        }
        return own ? Verdict.SHOW : Verdict.PASS;
    }

    /** The first offset at or past {@code from} that may be the transaction's. */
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

    /** Nothing is left to show from {@link #next} to below {@code end}. */
    void doneBelow(long end) {
        if (inside != null) {
            within = Math.max(within, end);
        } else if (end > offset) {
            offset = end;
            within = LogPosition.OUTSIDE;
        }
    }

    /**
     * A walk over {@code batches} has ended at {@code end}, and nothing is left to show below.
     *
     * @return whether a transaction began or ended there, and these batches hold what comes next
     */
    boolean walked(FetchedBatches batches, long end) {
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
     * Nobody can read what lies below {@code end}.
     *
     * @return how many offsets it passes over for that
     */
    long lose(long end) {
        long lost = (inside == null ? end : Math.min(end, offset)) - next();
        if (lost <= 0) {
            return 0;
        }
        moveTo(end);
        forgetPassed(); // markers may be among what is lost
        return lost;
    }

    /** The log was cut at {@code end}; {@link Long#MAX_VALUE}: it was not. */
    void cut(long end) {
        if (end <= offset) {
            offset = end;
            within = LogPosition.OUTSIDE;
            inside = null;
        }
        if (end != Long.MAX_VALUE) {
            forgetPassed();
        }
    }

    /** What it has passed over may not be all that is wanted of the transactions that are open. */
    void forgetPassed() {
        passed = Map.of();
        passedFrom = offset;
        met = null;
    }
}
