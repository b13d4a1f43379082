// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.position.TransactionalProducer;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commits transactions one at a time under one name in {@link Positions}. A transaction's
 * acknowledgements are part of its commit record and stay there until the queues have stored them.
 * Used by one transaction at a time; never blocks.
 */
final class Committer {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MARKER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final DeliveryServices services;
    private final Positions positions;
    private final Transactions transactions;
    private final String name;
    private @Nullable TransactionalProducer producer;
    private long epoch;
    private long count;

    /** The delayed records of the last transaction, until {@link #finish} has settled them. */
    private DelayedRecords delayed;

    Committer(
            DeliveryServices services, Positions positions, Transactions transactions, int index) {
        this.services = services;
        this.positions = positions;
        this.transactions = transactions;
        this.name = "$transactions/" + index;
        this.delayed = new DelayedRecords(services, List.of());
    }

    /** Reads the commit record from before the restart, and returns its acknowledgements. */
    List<QueuedMessage> recover() {
        Map<String, String> texts = positions.read(TenantId.DEFAULT, name);
        delayed = new DelayedRecords(services, Decision.heldIds(texts));
        return Decision.acknowledged(texts);
    }

    /** Returns the ids of the delayed records that {@link #finish} has yet to settle. */
    Collection<Long> heldIds() {
        return delayed.ids();
    }

    /** Commits a transaction. The stage fails only if the transaction certainly did not commit. */
    CompletionStage<Void> commit(TransactionBatches batches, List<QueuedMessage> acknowledged) {
        return delayed.hold(batches.delayed())
                .thenCompose(_ -> begun())
                .thenCompose(TransactionalProducer::begin)
                .thenCompose(
                        transaction ->
                                write(transaction, batches)
                                        .thenCompose(_ -> decide(transaction, acknowledged)))
                .thenCompose(_ -> awaitMarkers());
    }

    /**
     * Waits until the markers have offsets, so that the client's next records follow them. They
     * have them at once unless a log is full or unavailable. The transaction is committed in any
     * case, so the wait is bounded.
     */
    private CompletionStage<Void> awaitMarkers() {
        CompletableFuture<Void> placed =
                Objects.requireNonNull(producer).placed().toCompletableFuture().copy();
        if (!placed.isDone()) {
            services.scheduler().schedule(() -> placed.complete(null), MARKER_WAIT_NANOS);
        }
        return placed;
    }

    private CompletionStage<TransactionalProducer> begun() {
        return producer != null
                ? completedFuture(producer)
                : positions
                        .begin(TenantId.DEFAULT, name)
                        .thenApply(
                                given -> {
                                    epoch = given;
                                    producer = transactions.producer(TenantId.DEFAULT, name, given);
                                    return producer;
                                });
    }

    private CompletionStage<Void> write(Transaction transaction, TransactionBatches batches) {
        return transaction
                .enlist(batches.partitions())
                .thenCompose(_ -> appendAll(transaction, batches))
                .whenComplete(
                        (_, failed) -> {
                            if (failed != null) {
                                transaction.abort();
                            }
                        });
    }

    private record Append(ByteBuf batch, CompletableFuture<Void> durable) {}

    private CompletionStage<Void> appendAll(Transaction transaction, TransactionBatches batches) {
        List<CompletableFuture<Void>> durable = new ArrayList<>();
        for (PartitionKey to : batches.partitions()) {
            var remaining = new ArrayDeque<Append>();
            for (ByteBuf batch :
                    batches.finish(to, transaction.producerId(), transaction.epoch())) {
                var append = new Append(batch, new CompletableFuture<>());
                remaining.add(append);
                durable.add(append.durable);
            }
            append(to, remaining);
        }
        return CompletableFuture.allOf(durable.toArray(CompletableFuture<?>[]::new));
    }

    /** Appends batches in order, without waiting for one to be durable before the next. */
    private void append(PartitionKey to, ArrayDeque<Append> remaining) {
        Topic topic = services.topics().find(to.topic());
        Partition log = topic == null ? null : topic.partition(to.index());
        if (log == null) {
            Refusal missing =
                    topic == null
                            ? new Refusal(
                                    Reason.UNKNOWN_TOPIC, "a topic of the transaction was deleted")
                            : new Refusal(
                                    Reason.NOT_READY,
                                    topic.name() + "-" + to.index() + " is not open");
            remaining.forEach(it -> end(it.durable, missing));
            return;
        }
        Executor aside = services.scheduler()::execute;
        while (!remaining.isEmpty()) {
            Append next = remaining.element();
            Refusal refusal =
                    log.append(
                                    next.batch,
                                    -1,
                                    Partition.Origin.BROKER,
                                    AckLevel.DURABLE,
                                    aside,
                                    it -> end(next.durable, it))
                            .refusal();
            if (refusal == null) {
                remaining.remove();
            } else if (refusal.reason() == Reason.BUSY) {
                log.onCapacity(aside, () -> append(to, remaining));
                return;
            } else {
                remaining.forEach(it -> end(it.durable, refusal));
                return;
            }
        }
    }

    private static void end(CompletableFuture<Void> durable, @Nullable Refusal refusal) {
        if (refusal == null) {
            durable.complete(null);
        } else {
            durable.completeExceptionally(refusal.asException());
        }
    }

    private CompletionStage<Void> decide(
            Transaction transaction, List<QueuedMessage> acknowledged) {
        String number = epoch + "." + ++count;
        return transaction
                .commit(Decision.texts(number, acknowledged, delayed.ids()))
                .exceptionallyCompose(
                        failed ->
                                untilDone(
                                                () ->
                                                        positions.readSettled(
                                                                TenantId.DEFAULT, name, epoch))
                                        .thenCompose(
                                                texts ->
                                                        number.equals(texts.get(Decision.NUMBER))
                                                                ? completedFuture(null)
                                                                : failedFuture(failed)));
    }

    /**
     * Releases or drops the delayed records, and cleans the commit record up. The next transaction
     * may begin when the stage has completed.
     *
     * @param stored the acknowledgements that the queues have stored
     */
    CompletionStage<Void> finish(boolean committed, List<QueuedMessage> stored) {
        DelayedRecords ended = delayed;
        Map<String, @Nullable String> none = new HashMap<>();
        stored.forEach(message -> none.put(Decision.key(message), null));
        if (ended.ids().isEmpty()) {
            return delete(none);
        }
        delayed = new DelayedRecords(services, List.of());
        if (committed) {
            none.put(Decision.HELD, null);
        }
        return untilDone(committed ? ended::release : ended::cancel).thenCompose(_ -> delete(none));
    }

    private CompletionStage<Void> delete(Map<String, @Nullable String> none) {
        if (none.isEmpty()) {
            return completedFuture(null);
        }
        return untilDone(
                () ->
                        begun().thenCompose(
                                        _ -> positions.write(TenantId.DEFAULT, name, epoch, none)));
    }

    private <T> CompletionStage<T> untilDone(Supplier<CompletionStage<T>> attempt) {
        return completedFuture(attempt)
                .thenCompose(Supplier::get)
                .exceptionallyCompose(
                        _ -> {
                            var again = new CompletableFuture<CompletionStage<T>>();
                            services.scheduler()
                                    .schedule(
                                            () -> again.complete(untilDone(attempt)), PAUSE_NANOS);
                            return again.thenCompose(Function.identity());
                        });
    }
}
