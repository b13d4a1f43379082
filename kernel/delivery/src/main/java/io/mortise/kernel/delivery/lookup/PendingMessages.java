// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.kernel.delivery.read.CommitOrder;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.postings.Selection;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Counts the messages that are pending for a subscriber by reading the logs from its positions. All
 * calls share one read budget. The methods may block.
 */
public final class PendingMessages {
    private static final int MIN_READ_COST_BYTES = 1024;
    private static final int INDEXING_COST_BYTES = 256 * 1024;

    private final DeliveryServices services;
    private final BatchWalk walk = new BatchWalk();
    private long budgetBytes;
    private int unfinished;

    /**
     * Creates a counter.
     *
     * @param budgetBytes the approximate maximum number of bytes to read
     */
    public PendingMessages(DeliveryServices services, long budgetBytes) {
        this.services = services;
        this.budgetBytes = budgetBytes;
    }

    /**
     * Returns the number of counts that stopped early because the budget was exhausted or a log was
     * unreadable.
     */
    public int unfinished() {
        return unfinished;
    }

    /**
     * Counts the visible messages after a position that match one of the filters.
     *
     * @param wanted returns true for each matching message that is to be counted
     * @param max the count at which the search may stop
     */
    public long count(
            Partition partition,
            LogPosition from,
            List<AddressFilter> filters,
            Predicate<RecordView> wanted,
            long max) {
        if (Math.max(from.offset(), partition.logStartOffset()) >= partition.highWatermark()) {
            return 0;
        }
        Scan scan = new Scan(partition, from, filters, wanted);
        try {
            while (scan.count < max && scan.hasMore()) {
                if (budgetBytes <= 0) {
                    unfinished++;
                    break;
                }
                scan.step();
            }
        } catch (RefusedException unreadable) {
            unfinished++;
        }
        return scan.count;
    }

    /** One pass over one partition, in commit order. */
    private final class Scan implements BatchWalk.Visitor {
        private final Partition partition;
        private final List<AddressFilter> filters;
        private final Predicate<RecordView> wanted;
        private final CommitOrder order;
        private final BlockingCursor cursor;
        private final BatchWalk.Source source;
        private final @Nullable Selection selection;
        private final long end;
        private long count;

        Scan(
                Partition partition,
                LogPosition from,
                List<AddressFilter> filters,
                Predicate<RecordView> wanted) {
            this.partition = partition;
            this.filters = filters;
            this.wanted = wanted;
            this.order = new CommitOrder(from);
            this.cursor =
                    new BlockingCursor(
                            partition,
                            Visibility.COMMITTED,
                            services.scheduler(),
                            order.next(),
                            LogReader.STEP_BYTES,
                            (_, to) -> order.lose(to));
            this.source = new BatchWalk.Source(partition);
            this.selection = services.postings().select(partition, filters);
            this.end = cursor.end();
        }

        boolean hasMore() {
            return order.offset() < Math.min(end, cursor.end());
        }

        void step() {
            int bytes = order.beginRead(LogReader.STEP_BYTES);
            if (selection != null && !order.inTransaction()) {
                skipUnwanted(selection);
                if (order.offset() >= end) {
                    return;
                }
                long next = order.offset();
                bytes = LogReader.stepBytes(next, selection.next(next + 1, end), bytes);
            }
            try (FetchedBatches batches = cursor.read(order.next(), bytes)) {
                budgetBytes -= Math.max(MIN_READ_COST_BYTES, batches.sizeInBytes());
                long now = services.clock().wallMillis();
                long stopped;
                do {
                    stopped = walk.walk(batches, source, order.next(), now, this);
                } while (order.walked(batches, Math.min(stopped, end)));
            }
        }

        private void skipUnwanted(Selection wantedOffsets) {
            Postings postings = services.postings();
            long next = order.offset();
            if (!wantedOffsets.knows(next) && postings.worthwhile(next, end)) {
                budgetBytes -= INDEXING_COST_BYTES;
                var indexed = new CompletableFuture<@Nullable Void>();
                postings.extend(partition, next, () -> indexed.complete(null));
                indexed.join();
                wantedOffsets.renew();
            }
            order.doneBelow(wantedOffsets.next(next, end));
        }

        @Override
        public BatchWalk.BatchAction classify(BatchWalk.Source of, ByteBuf batch, int index) {
            return order.classify(batch, index, end);
        }

        @Override
        public boolean visit(RecordView record) {
            if (record.offset() >= end) {
                return false;
            }
            order.label(record);
            String address = record.address().toString();
            if (filters.stream().anyMatch(filter -> FilterText.matches(filter.text(), address))
                    && wanted.test(record)) {
                count++;
            }
            return true;
        }
    }
}
