// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.store;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Builds the postings of the partitions in which several stored queues are behind, before these
 * queues are resumed. Otherwise each queue would keep a reader for each partition, and all would
 * read the same records.
 */
public final class RecoveryIndexing {
    /** Fewer readers, one for each queue and partition, are not worth delaying the start. */
    private static final int MANY_READERS = 500;

    /**
     * The timeout for opening the topics, and again for indexing. Queues read the records that are
     * not indexed by then.
     */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DeliveryServices services;

    /** The offsets from which queues have to read. */
    private final Map<Partition, LongSummaryStatistics> behind = new HashMap<>();

    private RecoveryIndexing(DeliveryServices services) {
        this.services = services;
    }

    public static CompletableFuture<Void> run(
            StateLog<QueueRecord> log, DeliveryServices services) {
        Map<TopicId, Integer> places = new HashMap<>();
        for (StateLog.Shard<QueueRecord> shard : log.shards()) {
            log.each(shard, (_, record) -> countPlaces(record, places));
        }
        if (places.values().stream().mapToLong(count -> count).sum() < MANY_READERS) {
            return CompletableFuture.completedFuture(null);
        }
        var opening =
                places.keySet().stream()
                        .map(services.topics()::find)
                        .filter(Objects::nonNull)
                        .map(it -> it.opened().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new);
        var opened = CompletableFuture.allOf(opening).exceptionally(_ -> null);
        var indexing = new RecoveryIndexing(services);
        return indexing.withTimeout(opened).thenCompose(_ -> indexing.index(log));
    }

    private static void countPlaces(QueueRecord record, Map<TopicId, Integer> counts) {
        places(record).keySet().forEach(it -> counts.merge(it.topic(), 1, Integer::sum));
    }

    /** A queue over a topic wants every record, so postings do not help it. */
    private static Map<PartitionKey, StoredQueue.PartitionState> places(QueueRecord record) {
        StoredQueue queue = record.stored();
        return queue == null || queue.source != null ? Map.of() : queue.places;
    }

    private void findQueuesBehind(StateLog<QueueRecord> log) {
        for (StateLog.Shard<QueueRecord> shard : log.shards()) {
            Map<PartitionKey, Long> idleCheckpoints = new HashMap<>();
            log.each(shard, (_, record) -> idleCheckpoints.putAll(record.mark()));
            log.each(shard, (_, record) -> add(record, idleCheckpoints));
        }
    }

    private void add(QueueRecord record, Map<PartitionKey, Long> idleCheckpoints) {
        places(record)
                .forEach(
                        (key, place) -> {
                            long mark = place.idle ? idleCheckpoints.getOrDefault(key, 0L) : 0;
                            add(key, Math.max(place.looked, mark));
                        });
    }

    private void add(PartitionKey key, long looked) {
        Topic topic = services.topics().find(key.topic());
        Partition partition = topic == null ? null : topic.partition(key.index());
        if (partition != null
                && looked < partition.highWatermark()
                && !partition.mayReadRemotely(partition.localStartOffset())) {
            behind.computeIfAbsent(partition, _ -> new LongSummaryStatistics())
                    .accept(Math.max(looked, partition.localStartOffset()));
        }
    }

    private CompletableFuture<Void> index(StateLog<QueueRecord> log) {
        findQueuesBehind(log);
        long readers = behind.values().stream().mapToLong(LongSummaryStatistics::getCount).sum();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        behind.forEach(
                (partition, offsets) -> {
                    if (readers >= MANY_READERS && offsets.getCount() > 1) {
                        all.add(index(partition, offsets.getMin()));
                    }
                });
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> index(Partition partition, long from) {
        var done = new CompletableFuture<Void>();
        services.postings().extendToEnd(partition, from, done);
        return withTimeout(done);
    }

    private CompletableFuture<Void> withTimeout(CompletableFuture<Void> done) {
        if (done.isDone()) {
            return done;
        }
        Registration timeout =
                services.scheduler().schedule(() -> done.complete(null), TIMEOUT_NANOS);
        return done.thenRun(timeout::close);
    }
}
