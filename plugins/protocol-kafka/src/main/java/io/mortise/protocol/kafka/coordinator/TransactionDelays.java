// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.kafka.mapping.DelayedBatch;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The delayed records of transactions. They are held undecided, and released or cancelled behind
 * their partition's marker. A transaction is not complete before that, so it is done again after a
 * crash, and what is undecided of a producer is always of its present transaction. Any thread.
 */
public final class TransactionDelays {
    private static final String OWNER = "kafka-transactions";

    private record Writer(TenantId tenant, TopicPartition partition, long producerId) {
        static Writer of(Topic topic, int partition, long producerId) {
            return new Writer(
                    topic.tenant(), new TopicPartition(topic.name(), partition), producerId);
        }
    }

    private record Found(Writer writer, DelaySchedule schedule) {}

    private final Broker broker;
    private final Clock clock;

    /** A future gives null where only the log knows: the batch came again, or its write failed. */
    private final Map<Writer, List<CompletableFuture<@Nullable DelaySchedule>>> undecided =
            new HashMap<>();

    private @Nullable CompletableFuture<Void> loaded;

    TransactionDelays(Broker broker, Clock clock) {
        this.broker = broker;
        this.clock = clock;
    }

    /**
     * Checks that the delayed records of a batch can be held. They must then be held inside their
     * transaction's {@link WriteGate}.
     */
    public CompletionStage<HeldMessages.Admitted> admit(DelayedBatch batch) {
        List<HeldMessage> all =
                DelaySchedule.undecided(batch.producerId(), batch.producerEpoch(), batch.delayed());
        return broker.heldMessages()
                .admit(OWNER, batch.topic(), batch.partition(), all, batch.once())
                .thenApply(admitted -> () -> hold(batch, all.getFirst(), admitted));
    }

    private CompletionStage<Long> hold(
            DelayedBatch batch, HeldMessage schedule, HeldMessages.Admitted admitted) {
        CompletionStage<Long> held = admitted.hold();
        note(
                Writer.of(batch.topic(), batch.partition(), batch.producerId()),
                held.toCompletableFuture()
                        .handle(
                                (id, failed) ->
                                        failed == null && id >= 0
                                                ? DelaySchedule.of(id, schedule)
                                                : null));
        return held;
    }

    private synchronized void note(
            Writer writer, CompletableFuture<@Nullable DelaySchedule> schedule) {
        undecided.computeIfAbsent(writer, _ -> new ArrayList<>()).add(schedule);
    }

    /** Completes when what the transaction has delayed in a partition is decided, durably. */
    CompletableFuture<Void> end(TenantId tenant, TopicPartition partition, TransactionEnd end) {
        return loaded().thenCompose(
                        _ -> decide(new Writer(tenant, partition, end.producerId()), end));
    }

    /**
     * Cancels what belongs to none of a tenant's transactions, as after the restore of a backup.
     * Before anybody is served.
     */
    CompletableFuture<Void> keepOnly(TenantId tenant, Collection<TxnTransitMetadata> states) {
        Set<Writer> known = new HashSet<>();
        for (TxnTransitMetadata state : states) {
            state.topicPartitions()
                    .forEach(it -> known.add(new Writer(tenant, it, state.producerId())));
        }
        return loaded().thenCompose(
                        _ ->
                                all(
                                        writers(tenant).stream()
                                                .filter(it -> !known.contains(it))
                                                .map(it -> decide(it, null))));
    }

    private synchronized List<Writer> writers(TenantId tenant) {
        return undecided.keySet().stream().filter(it -> it.tenant().equals(tenant)).toList();
    }

    /**
     * @param end null if there is no transaction
     */
    private CompletableFuture<Void> decide(Writer writer, @Nullable TransactionEnd end) {
        List<CompletableFuture<@Nullable DelaySchedule>> noted = notedOf(writer);
        if (noted.isEmpty()) {
            return completedFuture(null);
        }
        return all(noted.stream())
                .thenCompose(_ -> schedules(writer, noted))
                .thenCompose(found -> all(found.stream().map(it -> carryOut(it, commits(end, it)))))
                .thenRun(() -> forget(writer, noted));
    }

    private synchronized List<CompletableFuture<@Nullable DelaySchedule>> notedOf(Writer writer) {
        return List.copyOf(undecided.getOrDefault(writer, List.of()));
    }

    /** Only these: an attempt that ends late must not forget those of the next transaction. */
    private synchronized void forget(
            Writer writer, List<CompletableFuture<@Nullable DelaySchedule>> decided) {
        undecided.remove(writer, decided);
    }

    /** In the order in which they were held. */
    private CompletableFuture<Collection<DelaySchedule>> schedules(
            Writer writer, List<CompletableFuture<@Nullable DelaySchedule>> noted) {
        SortedMap<Long, DelaySchedule> byId = new TreeMap<>();
        for (CompletableFuture<@Nullable DelaySchedule> each : noted) {
            DelaySchedule schedule = each.join();
            if (schedule == null) {
                return find().thenApply(
                                found ->
                                        found.stream()
                                                .filter(it -> it.writer().equals(writer))
                                                .map(Found::schedule)
                                                .toList());
            }
            byId.put(schedule.id(), schedule);
        }
        return completedFuture(byId.values());
    }

    /** A marker of version 2 has the epoch behind its transaction's (KIP-890). */
    private static boolean commits(@Nullable TransactionEnd end, DelaySchedule schedule) {
        return end != null
                && end.commit()
                && end.producerEpoch()
                        == schedule.producerEpoch() + (end.transactionVersion() < 2 ? 0 : 1);
    }

    /** The schedule goes last: while it is there, this can be done again. */
    private CompletableFuture<?> carryOut(DelaySchedule schedule, boolean commit) {
        return all(IntStream.range(0, schedule.dueMillis().size())
                        .mapToObj(
                                it ->
                                        commit
                                                ? release(schedule, it)
                                                : cancel(schedule.recordId(it))))
                .thenCompose(_ -> cancel(schedule.id()));
    }

    private CompletableFuture<Boolean> release(DelaySchedule schedule, int index) {
        // A clock that was set back must not keep the transaction from completing.
        long latest = clock.wallMillis() + HeldMessages.MOST_DELAY_MILLIS;
        long due = Math.min(schedule.dueMillis().get(index), latest);
        return broker.heldMessages()
                .release(OWNER, schedule.recordId(index), due)
                .toCompletableFuture();
    }

    private CompletableFuture<Boolean> cancel(long id) {
        return broker.heldMessages().cancel(OWNER, id).toCompletableFuture();
    }

    /** Completes when what an earlier run has left is noted; after a failure it is tried again. */
    private synchronized CompletableFuture<Void> loaded() {
        if (loaded == null || loaded.isCompletedExceptionally()) {
            loaded = find().thenAccept(this::noteAll);
        }
        return loaded;
    }

    private void noteAll(List<Found> found) {
        found.forEach(it -> note(it.writer(), completedFuture(it.schedule())));
    }

    /** All schedules that the log has, by rising id. */
    private CompletableFuture<List<Found>> find() {
        return broker.heldMessages()
                .undecided(OWNER)
                .thenCompose(ids -> find(ids, 0, new ArrayList<>()))
                .toCompletableFuture();
    }

    /** Reads the schedules among {@code ids}, and passes over their records. */
    private CompletionStage<List<Found>> find(List<Long> ids, int from, List<Found> found) {
        if (from == ids.size()) {
            return completedFuture(found);
        }
        return broker.heldMessages()
                .read(OWNER, ids.get(from))
                .thenCompose(
                        held -> {
                            DelaySchedule schedule =
                                    held == null
                                            ? null
                                            : DelaySchedule.of(held.id(), held.message());
                            int next = from + 1;
                            if (held != null && schedule != null) {
                                long producerId = schedule.producerId();
                                var writer = Writer.of(held.topic(), held.partition(), producerId);
                                found.add(new Found(writer, schedule));
                                long end = schedule.recordId(schedule.dueMillis().size());
                                while (next < ids.size() && ids.get(next) < end) {
                                    next++;
                                }
                            }
                            return find(ids, next, found);
                        });
    }

    private static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> stages) {
        return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new));
    }
}
