// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;

/**
 * Reads chosen records of one partition, in order and in bounded steps, and holds no memory between
 * them. Used on the loop.
 */
public final class PickingReader implements LogCursor.Reader {
    /** Who chooses. */
    public interface Picker {
        /** The first offset that is wanted, at or past {@code from}; -1 for none. */
        long wanted(long from);

        /** Returns true if a wanted record is offered even if its transaction was aborted. */
        default boolean wantsAborted() {
            return false;
        }

        /**
         * Offers a wanted record.
         *
         * @param record borrowed
         * @return false if it must wait, and all behind it
         */
        boolean take(RecordView record);

        /** Whatever was wanted from {@code from} to below {@code to} is not in the log any more. */
        void gone(long from, long to);

        /** Something was read: go on with the next step. */
        void goOn();
    }

    /** What it takes at once in the end, while all is taken. */
    private static final int MAX_STEP_BYTES = 8 * LogReader.STEP_BYTES;

    private final DeliveryLoop owner;
    private final Picker picker;
    private final BatchWalk.Source source;
    private final LogCursor cursor;
    private final BatchWalk.Bookmark bookmark = new BatchWalk.Bookmark();
    private final BatchWalk.Visitor visitor = new Wanted();
    private final BatchWalk.Choice choice = from -> Math.max(from, this.next);
    private long next;

    /** What is read at once: more from one step to the next while all of it is taken. */
    private int stepBytes = LogReader.STEP_BYTES;

    // Of the batches that are shown.
    private long limit;
    private boolean refused;

    /** Reads records of {@code partition} that a feed has offered, on the loop of {@code owner}. */
    public PickingReader(DeliveryLoop owner, Partition partition, Picker picker) {
        this(owner, partition, Visibility.COMMITTED, picker);
    }

    PickingReader(DeliveryLoop owner, Partition partition, Visibility sees, Picker picker) {
        this.owner = owner;
        this.picker = picker;
        this.source = new BatchWalk.Source(partition);
        this.cursor = new LogCursor(owner, partition, sees, this);
    }

    /** One past the last offset that can be wanted. */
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
     * Makes one step, as far as records are taken. Within a run of the loop.
     *
     * @return whether another step is worth making at once
     */
    public boolean step() {
        if (cursor.reading()) {
            return false;
        }
        next = picker.wanted(0);
        if (next >= 0) {
            cursor.passOverGone(next);
        }
        if (next < 0) {
            return false;
        }
        int bytes = LogReader.stepBytes(next, picker.wanted(next + 1), stepBytes);
        FetchedBatches batches = cursor.read(next, bytes);
        return batches != null && show(batches);
    }

    @Override
    public void loaded(FetchedBatches batches) {
        owner.beginRun();
        boolean more = show(batches);
        owner.endRun();
        if (more || next < 0) {
            picker.goOn(); // otherwise who has no room says when there is
        }
    }

    /** Neither retention nor damage waits for queues. */
    @Override
    public void lost(long from, long to) {
        picker.gone(from, to);
        next = picker.wanted(to);
    }

    @Override
    public void goOn() {
        picker.goOn();
    }

    /**
     * @return whether all that was wanted of these was taken
     */
    private boolean show(FetchedBatches batches) {
        try (batches) {
            long end = batches.nextOffset();
            next = picker.wanted(next); // it may have changed while they were read
            if (next < 0 || next >= end || batches.sizeInBytes() == 0) {
                return next >= 0 && batches.sizeInBytes() > 0;
            }
            limit = end;
            refused = false;
            owner.walk().walk(batches, source, next, owner.nowMillis(), bookmark, choice, visitor);
            if (!refused && next >= 0 && next < end) {
                picker.gone(next, end); // compacted, or nobody can read it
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
        public BatchWalk.Verdict meets(BatchWalk.Source of, ByteBuf batch, int index) {
            return picker.wantsAborted() && !BatchFormat.control(batch, index)
                    ? BatchWalk.Verdict.SHOW
                    : BatchWalk.Visitor.super.meets(of, batch, index);
        }

        @Override
        public boolean visit(RecordView record) {
            return PickingReader.this.visit(record);
        }
    }
}
