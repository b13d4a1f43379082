// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.lookup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.kernel.delivery.read.CommitOrder;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.postings.Selection;
import io.mortise.kernel.routing.AddressBuffer;
import io.mortise.kernel.routing.SubscriptionIndex;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Counts the messages that are pending for subscribers by reading the logs from their positions.
 * Subscribers that are near the end of a log share one pass over it. All calls share one read
 * budget. The methods may block.
 */
public final class PendingMessages {
    private static final int MIN_READ_COST_BYTES = 1024;
    private static final int INDEXING_COST_BYTES = 256 * 1024;

    /** The cost of checking a record of a shared pass for one subscriber. */
    private static final int MATCH_COST_BYTES = 32;

    /** A shared pass reads at most this many records for each subscriber. */
    private static final int SHARED_RECORDS = 256;

    /**
     * How far a search reads on for the commit of a transaction that has an earlier pending record.
     */
    private static final int TRANSACTION_SPAN_OFFSETS = 100_000;

    /** The time after which no call waits for the object store any more. */
    private static final long COLD_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The pending messages of one subscriber. */
    public abstract static class Query {
        private final List<AddressFilter> filters;
        private long count;
        private boolean exact = true;
        private long budgetBytes;

        protected Query(List<AddressFilter> filters) {
            this.filters = filters;
        }

        /** Returns the position after which messages are pending, or null if none are. */
        protected abstract @Nullable LogPosition position(PartitionKey partition);

        /** Returns true if a record that matches one of the filters is to be counted. */
        protected abstract boolean wants(PartitionKey partition, RecordView record);

        public final long count() {
            return count;
        }

        /** Returns false if the count stopped early, because of the budget or an unreadable log. */
        public final boolean isExact() {
            return exact;
        }
    }

    /** A query in one partition. */
    private record Reader(Query query, LogPosition from) {}

    private final DeliveryServices services;
    private final BatchWalk walk = new BatchWalk();
    private final long coldDeadlineNanos;
    private long budgetBytes;

    /**
     * Creates a counter.
     *
     * @param budgetBytes the approximate maximum number of bytes to read
     */
    public PendingMessages(DeliveryServices services, long budgetBytes) {
        this.services = services;
        this.coldDeadlineNanos = services.clock().nanoTime() + COLD_NANOS;
        this.budgetBytes = budgetBytes;
    }

    /**
     * Counts the visible messages of some topics.
     *
     * @param max the count at which the search for a query may stop
     */
    public void count(Collection<? extends Topic> topics, List<Query> queries, long max) {
        Map<String, Set<Query>> byFirstLevel = new HashMap<>();
        for (Query query : queries) {
            query.budgetBytes = budgetBytes / queries.size();
            for (AddressFilter filter : query.filters) {
                String level = TopicSelection.firstLevel(filter);
                byFirstLevel
                        .computeIfAbsent(
                                TopicSelection.isWildcard(level) ? "#" : level,
                                _ -> new LinkedHashSet<>())
                        .add(query);
            }
        }
        Set<Query> wildcards = byFirstLevel.getOrDefault("#", Set.of());
        for (Topic topic : topics) {
            Collection<Query> named =
                    topic.name().equals(TopicNames.CATCH_ALL)
                            ? queries
                            : byFirstLevel.getOrDefault(topic.name(), Set.of());
            if ((wildcards.isEmpty() && named.isEmpty()) || topic.internal()) {
                continue;
            }
            Set<Query> candidates = new LinkedHashSet<>(wildcards);
            candidates.addAll(named);
            for (int i = 0; i < topic.partitionCount(); i++) {
                Partition partition = topic.partition(i);
                if (partition != null && partition.highWatermark() > partition.logStartOffset()) {
                    count(partition, candidates, max);
                }
            }
        }
    }

    /** Adds the first record that any of the queries wants to a range, in one shared pass. */
    public void findFirst(PendingRange range, Collection<Query> queries) {
        Partition partition = range.partition();
        PartitionKey key = PartitionKey.of(partition);
        long span = range.hasTransactions() ? TRANSACTION_SPAN_OFFSETS : 0;
        List<Reader> readers = new ArrayList<>();
        for (Query query : queries) {
            LogPosition from = query.position(key);
            if (from != null && from.inTransaction()) {
                range.addPending(from.within());
            }
            if (from != null && from.offset() < range.neededFrom() + span) {
                query.budgetBytes = budgetBytes;
                readers.add(
                        new Reader(query, LogPosition.at(Math.max(from.offset(), range.from()))));
            }
        }
        if (!readers.isEmpty() && !range.isDecided()) {
            new Scan(partition, readers).findFirst(range, span);
        }
    }

    private void count(Partition partition, Collection<Query> queries, long max) {
        PartitionKey key = PartitionKey.of(partition);
        long end = partition.highWatermark();
        long sharedFrom = end - (long) SHARED_RECORDS * queries.size();
        List<Reader> sharing = new ArrayList<>();
        List<Reader> single = new ArrayList<>();
        for (Query query : queries) {
            LogPosition from = query.count < max ? query.position(key) : null;
            if (from != null && from.offset() < end) {
                boolean shares =
                        Math.max(from.offset(), partition.logStartOffset()) >= sharedFrom
                                && !from.inTransaction();
                (shares ? sharing : single).add(new Reader(query, from));
            }
        }
        if (!sharing.isEmpty()) {
            scan(partition, sharing, max);
        }
        single.forEach(reader -> scan(partition, List.of(reader), max));
    }

    private void scan(Partition partition, List<Reader> readers, long max) {
        boolean finished;
        try {
            finished = budgetBytes > 0 && new Scan(partition, readers).run(max);
        } catch (RefusedException unreadable) {
            finished = false;
        }
        if (!finished) {
            readers.forEach(reader -> reader.query.exact = false);
        }
    }

    /** One pass over one partition, in commit order. */
    private final class Scan implements BatchWalk.Visitor {
        private final Partition partition;
        private final PartitionKey key;

        /** The query if the pass is not shared, in which case its own budget applies too. */
        private final @Nullable Query only;

        private final SubscriptionIndex<Reader, List<Reader>> readers =
                new SubscriptionIndex<>(found -> found.stream().distinct().toList(), 1);
        private final CommitOrder order;
        private final BlockingCursor cursor;
        private final BatchWalk.Source source;
        private final @Nullable Selection selection;
        private final long end;

        /** Receives the offsets of the wanted records, or is null if they are only counted. */
        private @Nullable PendingRange found;

        Scan(Partition partition, List<Reader> all) {
            this.partition = partition;
            this.key = PartitionKey.of(partition);
            this.only = all.size() == 1 ? all.getFirst().query : null;
            LogPosition from = all.getFirst().from;
            Set<AddressFilter> filters = new LinkedHashSet<>();
            for (Reader reader : all) {
                from = from.min(reader.from);
                for (AddressFilter filter : reader.query.filters) {
                    if (TopicSelection.mayHold(partition.topic(), filter)) {
                        readers.add(filter.text().getBytes(UTF_8), reader);
                        filters.add(filter);
                    }
                }
            }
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
            this.selection = services.postings().select(partition, List.copyOf(filters));
            this.end = filters.isEmpty() ? 0 : cursor.end();
        }

        /** Returns false if the budget was exhausted first. */
        boolean run(long max) {
            while (hasMore() && (only == null || only.count < max)) {
                if (availableBytes() <= 0 || (isCold(order.next()) && coldNanosLeft() == 0)) {
                    return false;
                }
                step();
            }
            return true;
        }

        /**
         * Reads until no earlier record can be found.
         *
         * @param span how many offsets after a record it may become visible
         */
        void findFirst(PendingRange range, long span) {
            found = range;
            try {
                while (hasMore()
                        && order.offset() < range.neededFrom() + span
                        && !range.isDecided()) {
                    if (availableBytes() <= 0 || (isCold(order.next()) && coldNanosLeft() == 0)) {
                        range.addUnknown(order.offset() - span);
                        return;
                    }
                    step();
                }
            } catch (RefusedException unreadable) {
                range.addUnknown(order.offset() - span);
            }
        }

        private boolean isCold(long offset) {
            return partition.mayReadRemotely(Math.max(offset, partition.logStartOffset()));
        }

        private long coldNanosLeft() {
            return Math.max(0, coldDeadlineNanos - services.clock().nanoTime());
        }

        private long availableBytes() {
            return only == null ? budgetBytes : Math.min(budgetBytes, only.budgetBytes);
        }

        private boolean hasMore() {
            return order.offset() < Math.min(end, cursor.end());
        }

        private void step() {
            int bytes = order.beginRead((int) Math.min(LogReader.STEP_BYTES, availableBytes()));
            if (selection != null && !order.inTransaction()) {
                skipUnwanted(selection);
                if (order.offset() >= end) {
                    return;
                }
                long next = order.offset();
                bytes = LogReader.stepBytes(next, selection.next(next + 1, end), bytes);
            }
            try (FetchedBatches batches =
                    isCold(order.next())
                            ? cursor.read(
                                    order.next(), bytes, services.scheduler(), coldNanosLeft())
                            : cursor.read(order.next(), bytes)) {
                int cost = Math.max(MIN_READ_COST_BYTES, batches.sizeInBytes());
                budgetBytes -= cost;
                if (only != null) {
                    only.budgetBytes -= cost;
                }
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
                // Indexing begins before the offset, which may be in the object store.
                try (var _ =
                        isCold(0)
                                ? services.scheduler()
                                        .schedule(() -> indexed.complete(null), coldNanosLeft())
                                : null) {
                    indexed.join();
                }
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
            if (record.offset() >= end || (only == null && budgetBytes <= 0)) {
                return false;
            }
            order.label(record);
            AddressBuffer address = record.addressBytes();
            for (Reader reader : readers.match(address.bytes(), address.length())) {
                budgetBytes -= only == null ? MATCH_COST_BYTES : 0;
                if (record.visibleAt() >= reader.from.offset() && reader.query.wants(key, record)) {
                    reader.query.count++;
                    if (found != null) {
                        found.addPending(record.offset());
                        break;
                    }
                }
            }
            return true;
        }
    }
}
