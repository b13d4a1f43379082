// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;

/**
 * Reads selected records of one partition in order and in bounded steps, and retains no buffers
 * between steps. Confined to one event loop.
 */
public final class PickingReader implements LogCursor.Reader {
    /** Selects and receives the records. */
    public interface Picker {
        /** Returns the first wanted offset at or after {@code from}, or -1 if there is none. */
        long wanted(long from);

        /**
         * Returns the offset that is likely to be wanted once the record at {@code offset} has been
         * taken, or -1. This determines only the size of a read.
         */
        default long likelyAfter(long offset) {
            return wanted(offset + 1);
        }

        /** Returns true if a wanted record is offered even if its transaction was aborted. */
        default boolean wantsAborted() {
            return false;
        }

        /**
         * Offers a wanted record.
         *
         * @param record the borrowed record
         * @return false if this record and all later records must wait
         */
        boolean take(RecordView record);

        /**
         * Called when the wanted records from {@code from} to {@code to} (exclusive) are no longer
         * in the log.
         */
        void gone(long from, long to);

        /** Called when a read has completed and the next step can run. */
        void proceed();
    }

    /**
     * The maximum read size, which is reached while the picker accepts all records. Steps of this
     * size deliver a queue's backlog with about 60 % of the CPU time of the smallest ones.
     */
    private static final int MAX_STEP_BYTES = 8 * LogReader.STEP_BYTES;

    private final DeliveryLoop owner;
    private final Picker picker;
    private final BatchWalk.Source source;
    private final LogCursor cursor;
    private final BatchWalk.Bookmark bookmark = new BatchWalk.Bookmark();
    private final BatchWalk.Visitor visitor = new Wanted();
    private final BatchWalk.Choice choice = from -> Math.max(from, this.next);
    private long next;

    /** The current read size. It doubles with each step in which all records are accepted. */
    private int stepBytes = LogReader.STEP_BYTES;

    // The end offset (exclusive) of the batches that are being offered.
    private long limit;
    private boolean refused;

    /**
     * Creates a reader for records that a feed has already offered. It runs on the event loop of
     * {@code owner}.
     */
    public PickingReader(DeliveryLoop owner, Partition partition, Picker picker) {
        this(owner, partition, Visibility.COMMITTED, picker);
    }

    PickingReader(DeliveryLoop owner, Partition partition, Visibility sees, Picker picker) {
        this.owner = owner;
        this.picker = picker;
        this.source = new BatchWalk.Source(partition);
        this.cursor = owner.cursor(partition, sees, this);
    }

    /** Returns the end (exclusive) of the offsets that can be read. */
    long end() {
        return cursor.end();
    }

    /** Returns true while a read is in progress. */
    public boolean reading() {
        return cursor.reading();
    }

    /** Returns true if reads have been failing for several seconds. */
    public boolean isUnavailable() {
        return cursor.isUnavailable();
    }

    /**
     * Performs one read, and offers records for as long as the picker accepts them. Must be called
     * within a run of the delivery loop.
     *
     * @return true if another step can follow immediately
     */
    public boolean step() {
        if (cursor.reading()) {
            return false;
        }
        next = picker.wanted(0);
        if (next >= 0) {
            cursor.skipDeleted(next);
        }
        if (next < 0) {
            return false;
        }
        int bytes = LogReader.stepBytes(next, picker.likelyAfter(next), stepBytes);
        FetchedBatches batches = cursor.read(next, bytes);
        return batches != null && show(batches);
    }

    @Override
    public void loaded(FetchedBatches batches) {
        owner.beginRun();
        boolean more = show(batches);
        owner.endRun();
        if (more || next < 0) {
            picker.proceed(); // otherwise the picker resumes the reader when it has capacity
        }
    }

    /**
     * Skips offsets that retention deleted or that are damaged, even if they were not delivered.
     */
    @Override
    public void lost(long from, long to) {
        picker.gone(from, to);
        next = picker.wanted(to);
    }

    @Override
    public void resume() {
        picker.proceed();
    }

    /** Offers the wanted records of the batches, and returns true if all were accepted. */
    private boolean show(FetchedBatches batches) {
        try (batches) {
            long end = batches.nextOffset();
            next = picker.wanted(next); // the wanted offset may have changed during the read
            if (next < 0 || next >= end || batches.sizeInBytes() == 0) {
                return next >= 0 && batches.sizeInBytes() > 0;
            }
            limit = end;
            refused = false;
            owner.walk().walk(batches, source, next, owner.nowMillis(), bookmark, choice, visitor);
            if (!refused && next >= 0 && next < end) {
                picker.gone(next, end); // removed by compaction, or unreadable
            }
            if (refused) {
                cursor.keepRest(batches, next);
            }
            stepBytes = refused ? LogReader.STEP_BYTES : Math.min(2 * stepBytes, MAX_STEP_BYTES);
            return !refused;
        }
    }

    private boolean visit(RecordView record) {
        if (record.offset() > next) {
            picker.gone(next, record.offset());
            next = picker.wanted(record.offset());
        }
        if (record.offset() == next) {
            if (!picker.take(record)) {
                refused = true;
                return false;
            }
            next = picker.wanted(record.offset() + 1);
        }
        return next >= 0 && next < limit;
    }

    private final class Wanted implements BatchWalk.Visitor {
        @Override
        public BatchWalk.BatchAction classify(BatchWalk.Source of, ByteBuf batch, int index) {
            return picker.wantsAborted() && !BatchFormat.control(batch, index)
                    ? BatchWalk.BatchAction.SHOW
                    : BatchWalk.Visitor.super.classify(of, batch, index);
        }

        @Override
        public boolean visit(RecordView record) {
            return PickingReader.this.visit(record);
        }
    }
}
