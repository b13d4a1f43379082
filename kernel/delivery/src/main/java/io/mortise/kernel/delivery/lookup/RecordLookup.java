// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.BatchWalk.BatchAction;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * Reads the record at one offset for a session that had it in flight, whether or not the session is
 * still subscribed to its address. Confined to the session's event loop.
 */
public final class RecordLookup implements LogCursor.Reader, BatchWalk.Visitor {
    /** The callback for the result of a lookup. */
    @FunctionalInterface
    public interface Found {
        /** Receives the borrowed record, or null if it is no longer in the log. */
        void record(@Nullable RecordView record);
    }

    private final DeliveryLoop owner;
    private final BatchWalk.Source source;
    private final LogCursor cursor;
    private final long offset;
    private final Found found;
    private boolean over;

    private RecordLookup(DeliveryLoop owner, Partition partition, long offset, Found found) {
        this.owner = owner;
        this.source = new BatchWalk.Source(partition);
        this.cursor = new LogCursor(owner.reader(), null, partition, Visibility.COMMITTED, this);
        this.offset = offset;
        this.found = found;
    }

    /**
     * Looks up the record at {@code offset}. Calls {@code found} once, possibly before this method
     * returns.
     */
    public static void find(DeliveryLoop owner, Partition partition, long offset, Found found) {
        new RecordLookup(owner, partition, offset, found).resume();
    }

    @Override
    public void resume() {
        if (!over) {
            cursor.skipDeleted(offset);
        }
        FetchedBatches cached = over ? null : cursor.read(offset, 1);
        if (cached != null) {
            loaded(cached);
        }
    }

    @Override
    public void lost(long from, long to) {
        tell(null);
    }

    /**
     * Gives up if the offset is out of range, because the log may have been truncated before it.
     */
    @Override
    public boolean onReadFailure(Refusal refusal) {
        boolean gone = refusal.reason() == Reason.OFFSET_OUT_OF_RANGE;
        if (gone) {
            tell(null);
        }
        return gone;
    }

    @Override
    public void loaded(FetchedBatches batches) {
        owner.beginRun();
        try (batches) {
            owner.walk().walk(batches, source, offset, owner.nowMillis(), this);
        }
        owner.endRun();
        if (!over) {
            tell(null);
        }
    }

    /** A record that was delivered is not aborted. */
    @Override
    public BatchAction classify(BatchWalk.Source of, ByteBuf batch, int index) {
        return BatchFormat.control(batch, index) ? BatchAction.PASS : BatchAction.SHOW;
    }

    @Override
    public boolean visit(RecordView record) {
        if (record.offset() == offset) {
            tell(record);
        }
        return false;
    }

    private void tell(@Nullable RecordView record) {
        over = true;
        found.record(record);
    }
}
