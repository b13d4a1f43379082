// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.kernel.postings.LevelIndex.Span;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Searches the partitions of one tenant once for all sessions that wait at the {@link
 * ResumeThrottle}. Without it, each of them would read every partition that has changed since its
 * {@link PositionTable}. A pass adds those records to a {@link LevelIndex}, and tells each session
 * how many partitions are left for it to read. Sessions that arrive meanwhile share the next pass.
 * Thread-safe.
 */
final class ResumeSearch {
    private static final Logger LOG = LoggerFactory.getLogger(ResumeSearch.class);

    /** Bounds the memory of a pass. Sessions with further tables wait for the next one. */
    private static final int MAX_TABLES = 32;

    private static final int CONCURRENT_SCANS = 8;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final TenantId tenant;
    private final DeliveryServices services;
    private final SharedTables tables;
    private final LevelIndex index;

    // Guarded by this.
    private final SequencedSet<Request> waiting = new LinkedHashSet<>();
    private boolean running;
    private long usefulAtNanos;

    /** A session that waits for a pass. */
    final class Request {
        private final ResumedState session;
        private final IntConsumer callback;

        private Request(ResumedState session, IntConsumer callback) {
            this.session = session;
            this.callback = callback;
        }

        /** Withdraws the request. The callback may still be called once. */
        void cancel() {
            synchronized (ResumeSearch.this) {
                waiting.remove(this);
            }
        }
    }

    ResumeSearch(TenantId tenant, DeliveryServices services, SharedTables tables) {
        this.tenant = tenant;
        this.services = services;
        this.tables = tables;
        this.index = new LevelIndex(services.scheduler()::execute);
        this.usefulAtNanos = services.clock().nanoTime();
    }

    LevelIndex index() {
        return index;
    }

    /** Returns true if the search should be dropped, to free or to renew its index. */
    synchronized boolean isIdle() {
        return services.clock().nanoTime() - usefulAtNanos > IDLE_NANOS;
    }

    /**
     * Adds a session to the next pass.
     *
     * @param session must not be used by a connection
     * @param callback receives the number of partitions that the session has to read, on another
     *     thread; not called if the session's table cannot be read
     */
    synchronized Request request(ResumedState session, IntConsumer callback) {
        var request = new Request(session, callback);
        waiting.add(request);
        if (!index.isFull()) {
            usefulAtNanos = services.clock().nanoTime();
        }
        if (!running) {
            running = true;
            services.scheduler().execute(this::nextPass);
        }
        return request;
    }

    private void nextPass() {
        Map<Long, List<Request>> requests = takeRequests();
        if (requests.isEmpty()) {
            return;
        }
        Map<PositionTable, List<Request>> byTable =
                new ConcurrentSkipListMap<>(Comparator.comparingLong(PositionTable::id));
        List<CompletableFuture<?>> loads = new ArrayList<>();
        requests.forEach(
                (id, ofTable) ->
                        loads.add(
                                tables.load(tenant, id)
                                        .thenAccept(it -> byTable.put(it, ofTable))));
        var _ =
                CompletableFuture.allOf(loads.toArray(CompletableFuture[]::new))
                        .exceptionally(_ -> null)
                        .thenComposeAsync(_ -> search(byTable), services.scheduler()::execute)
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (failure != null) {
                                        LOG.error(
                                                "Cannot search the backlog of returning sessions;"
                                                        + " each reads it by itself",
                                                failure);
                                    }
                                    nextPass();
                                },
                                services.scheduler()::execute);
    }

    private synchronized Map<Long, List<Request>> takeRequests() {
        Map<Long, List<Request>> byTable = new HashMap<>();
        for (Iterator<Request> each = waiting.iterator(); each.hasNext(); ) {
            Request request = each.next();
            long id = request.session.positions().tableId();
            if (byTable.size() < MAX_TABLES || byTable.containsKey(id)) {
                byTable.computeIfAbsent(id, _ -> new ArrayList<>()).add(request);
                each.remove();
            }
        }
        running = !byTable.isEmpty();
        return byTable;
    }

    private CompletableFuture<Void> search(Map<PositionTable, List<Request>> byTable) {
        Map<PositionTable, List<Span>> unread = new LinkedHashMap<>();
        Map<Partition, Span> longest = new LinkedHashMap<>();
        for (PositionTable table : byTable.keySet()) {
            unread.put(table, spansSince(table));
            for (Span span : unread.get(table)) {
                if (LevelIndex.canCover(span)) {
                    longest.merge(
                            span.partition(),
                            span,
                            (a, b) ->
                                    new Span(
                                            a.partition(),
                                            Math.min(a.from(), b.from()),
                                            Math.max(a.end(), b.end())));
                }
            }
        }
        Queue<Span> due = new ConcurrentLinkedQueue<>(longest.values());
        CompletableFuture<?>[] scans = new CompletableFuture<?>[CONCURRENT_SCANS];
        for (int i = 0; i < scans.length; i++) {
            var done = new CompletableFuture<Void>();
            scans[i] = done;
            cover(due, done);
        }
        return CompletableFuture.allOf(scans)
                .thenRun(
                        () ->
                                unread.forEach(
                                        (table, spans) ->
                                                answer(byTable.get(table), table, spans)));
    }

    private List<Span> spansSince(PositionTable table) {
        List<Span> spans = new ArrayList<>();
        for (Topic topic : services.topics().all(tenant)) {
            PositionTable.Offsets offsets = table.offsets(topic.id());
            for (int i = 0, count = topic.internal() ? 0 : topic.partitionCount(); i < count; i++) {
                Partition partition = topic.partition(i);
                if (partition != null) {
                    long from =
                            offsets.of(i) == PositionTable.UNKNOWN
                                    ? partition.logStartOffset()
                                    : offsets.of(i);
                    if (from < partition.highWatermark()) {
                        spans.add(new Span(partition, from, partition.highWatermark()));
                    }
                }
            }
        }
        return spans;
    }

    private void cover(Queue<Span> due, CompletableFuture<Void> done) {
        for (Span span = due.poll(); span != null; span = due.poll()) {
            if (index.cover(span, () -> cover(due, done))) {
                return;
            }
        }
        done.complete(null);
    }

    private void answer(List<Request> requests, PositionTable table, List<Span> spans) {
        int uncovered = (int) spans.stream().filter(span -> !index.covers(span)).count();
        for (Request request : requests) {
            ResumedState session = request.session;
            List<AddressFilter> filters =
                    session.subscriptions().stream()
                            .map(it -> it.filter())
                            .filter(it -> !it.shared())
                            .toList();
            long beforeTable =
                    session.positions().explicit().entrySet().stream()
                            .filter(
                                    it ->
                                            it.getValue().offset()
                                                    < table.offsets(it.getKey().topic())
                                                            .of(it.getKey().index()))
                            .count();
            request.callback.accept(uncovered + index.matching(filters).size() + (int) beforeTable);
        }
    }
}
