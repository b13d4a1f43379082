// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchRewriter;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The second pass of a compaction, which decides whether each batch is kept, rewritten or removed.
 *
 * <p>The rules are those of Apache Kafka's log cleaner. A record is kept if it is the latest for
 * its key. A tombstone, and the marker of a transaction with no remaining batches, are kept until
 * the delete horizon that is set on the batch when compaction first finds it in that state. The
 * last batch of each producer and the last batch of the pass are kept even if they have no records.
 *
 * <p>Mortise adds one rule: in batches built by the broker, a null key counts as a key of its own,
 * because it means that the topic name is the whole address. Not thread-safe.
 */
public final class BatchFilter {
    /** Indicates that no tombstone or marker is waiting for its delete horizon. */
    public static final long NO_HORIZON = -1;

    /** A delete retention with which tombstones get no horizon and are never removed. */
    public static final long KEEP_TOMBSTONES = -1;

    /** The result of filtering one batch. */
    public enum Outcome {
        /** The batch is kept unchanged. */
        SAME,
        /** The batch is replaced by {@link #rewritten}. */
        CHANGED,
        /** The batch is removed. */
        GONE
    }

    /**
     * The inputs of one filtering pass.
     *
     * @param end the offset at which the pass ends (exclusive); the batch that ends there is kept
     * @param markersBelow transaction markers at or above this offset are kept, because the records
     *     of their transactions may still be read from the ring
     * @param deleteRetentionMillis how long a tombstone or marker is kept after compaction first
     *     finds it removable
     */
    public record Parameters(
            KeyOffsets keys,
            LastBatches producers,
            long end,
            long markersBelow,
            long nowMillis,
            long deleteRetentionMillis) {}

    private final Parameters terms;
    private final TransactionTracker trail;
    private final BatchRecordReader opened;
    private final BatchRewriter rewriter = new BatchRewriter();
    private final BitSet kept = new BitSet();
    private ByteBuffer rewritten = ByteBuffer.allocate(0);
    private boolean emptyTransaction;
    private boolean tombstones;
    private boolean addressed;
    private int records;
    private long lastHorizonMillis = NO_HORIZON;

    /**
     * Creates a filter for one pass.
     *
     * @param trail a transaction tracker that starts at the first offset of the pass
     */
    public BatchFilter(
            Parameters terms,
            TransactionTracker trail,
            ByteBufAllocator allocator,
            int maxDecompressedBytes) {
        this.terms = terms;
        this.trail = trail;
        this.opened = new BatchRecordReader(allocator, maxDecompressedBytes);
    }

    /** Returns the replacement for the last batch whose outcome was {@link Outcome#CHANGED}. */
    public ByteBuffer rewritten() {
        return rewritten;
    }

    /** Returns true if the last batch was the marker of a transaction with no remaining batches. */
    public boolean emptyTransaction() {
        return emptyTransaction;
    }

    /**
     * Returns the latest delete horizon of the tombstones and markers kept so far, or {@link
     * #NO_HORIZON} if there are none.
     */
    public long lastHorizonMillis() {
        return lastHorizonMillis;
    }

    /** Filters the batch at {@code index}. Batches must be passed in log order. */
    public Outcome filter(ByteBuf batch, int index) {
        boolean control = BatchFormat.control(batch, index);
        boolean mayGo = trail.advanceAndCheckDiscardable(batch, index);
        long end = BatchFormat.nextOffset(batch, index);
        emptyTransaction = control && mayGo && end <= terms.markersBelow() && !keepsTombstones();
        if (BatchStub.isStub(batch, index)) {
            return Outcome.SAME; // Its records are compacted after their upload.
        }
        long horizon = BatchFormat.deleteHorizon(batch, index);
        boolean stays = end == terms.end() || terms.producers().holds(batch, index);
        if (BatchFormat.recordCount(batch, index) == 0) {
            return stays ? Outcome.SAME : Outcome.GONE;
        }
        boolean discarded =
                control ? emptyTransaction && horizon >= 0 && horizon <= terms.nowMillis() : mayGo;
        if (discarded) {
            return stays ? emptied(batch, index) : Outcome.GONE;
        }
        return records(batch, index, control, horizon, stays);
    }

    private boolean keepsTombstones() {
        return terms.deleteRetentionMillis() == KEEP_TOMBSTONES;
    }

    private Outcome emptied(ByteBuf batch, int index) {
        rewriter.begin(batch, index, BatchRewriter.NO_HORIZON);
        rewritten = rewriter.finish();
        return Outcome.CHANGED;
    }

    private Outcome records(
            ByteBuf batch, int index, boolean control, long horizon, boolean stays) {
        RecordCursor cursor = opened.open(batch, index);
        if (cursor == null) {
            // Never drop a batch that cannot be decoded.
            return Outcome.SAME;
        }
        try {
            addressed = BatchFormat.brokerBuilt(batch, index);
            choose(cursor, control, horizon);
            if (cursor.malformed()) {
                return Outcome.SAME;
            }
            if (kept.isEmpty()) {
                return stays ? emptied(batch, index) : Outcome.GONE;
            }
            boolean waits = (tombstones || emptyTransaction) && !keepsTombstones();
            long fresh =
                    waits && horizon < 0
                            ? terms.nowMillis() + terms.deleteRetentionMillis()
                            : BatchRewriter.NO_HORIZON;
            if (waits) {
                lastHorizonMillis = Math.max(lastHorizonMillis, horizon >= 0 ? horizon : fresh);
            }
            if (kept.cardinality() == records && fresh == BatchRewriter.NO_HORIZON) {
                return Outcome.SAME;
            }
            rewrite(batch, index, cursor, fresh);
            return Outcome.CHANGED;
        } finally {
            opened.close();
        }
    }

    private void choose(RecordCursor cursor, boolean control, long horizon) {
        kept.clear();
        tombstones = false;
        records = 0;
        while (cursor.next()) {
            if (control || stays(cursor, horizon)) {
                kept.set(records);
                tombstones |= cursor.valueLength() < 0;
            }
            records++;
        }
    }

    private boolean stays(RecordCursor record, long horizon) {
        KeyOffsets keys = terms.keys();
        if (record.offset() > keys.latestOffset()) {
            return true;
        }
        if (record.keyLength() < 0 && !addressed) {
            // A compacted log does not keep a client's records without a key.
            return false;
        }
        long last = keys.get(record.buffer(), record.keyIndex(), record.keyLength());
        boolean waits = horizon < 0 || keepsTombstones() || terms.nowMillis() < horizon;
        return record.offset() >= last && (record.valueLength() >= 0 || waits);
    }

    private void rewrite(ByteBuf batch, int index, RecordCursor cursor, long horizon) {
        opened.rewind(batch, index);
        rewriter.begin(batch, index, horizon);
        for (int i = 0; cursor.next(); i++) {
            if (kept.get(i)) {
                rewriter.keep(cursor);
            }
        }
        rewritten = rewriter.finish();
    }
}
