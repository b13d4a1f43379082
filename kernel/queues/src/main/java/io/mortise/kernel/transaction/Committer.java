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
import io.mortise.kernel.transaction.GatheredTransaction.Batch;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private final DeliveryServices services;
    private final Positions positions;
    private final Transactions transactions;
    private final String name;
    private @Nullable TransactionalProducer producer;
    private long epoch;
    private long count;

    Committer(
            DeliveryServices services, Positions positions, Transactions transactions, int index) {
        this.services = services;
        this.positions = positions;
        this.transactions = transactions;
        this.name = "$transactions/" + index;
    }

    /** Returns the acknowledgements that remain in the commit record from before the restart. */
    List<QueuedMessage> left() {
        return Decision.acknowledged(positions.read(TenantId.DEFAULT, name));
    }

    /** Commits a transaction. The stage fails only if the transaction certainly did not commit. */
    CompletionStage<Void> commit(
            Map<PartitionKey, Batch> batches, List<QueuedMessage> acknowledged) {
        return begun().thenCompose(TransactionalProducer::begin)
                .thenCompose(
                        transaction ->
                                write(transaction, batches)
                                        .thenCompose(_ -> decide(transaction, acknowledged)));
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

    private CompletionStage<Void> write(Transaction transaction, Map<PartitionKey, Batch> batches) {
        return transaction
                .enlist(batches.keySet())
                .thenCompose(
                        _ ->
                                CompletableFuture.allOf(
                                        batches.entrySet().stream()
                                                .map(
                                                        it ->
                                                                append(
                                                                        transaction,
                                                                        it.getKey(),
                                                                        it.getValue()))
                                                .toArray(CompletableFuture<?>[]::new)))
                .whenComplete(
                        (_, failed) -> {
                            if (failed != null) {
                                transaction.abort();
                            }
                        });
    }

    private CompletableFuture<Void> append(Transaction transaction, PartitionKey to, Batch batch) {
        batch.builder().finish(transaction.producerId(), transaction.epoch());
        var durable = new CompletableFuture<Void>();
        append(to, batch.bytes(), durable);
        return durable;
    }

    private void append(PartitionKey to, ByteBuf batch, CompletableFuture<Void> durable) {
        Topic topic = services.topics().find(to.topic());
        Partition log = topic == null ? null : topic.partition(to.index());
        if (log == null) {
            durable.completeExceptionally(
                    topic == null
                            ? new RefusedException(
                                    Reason.UNKNOWN_TOPIC, "a topic of the transaction was deleted")
                            : new RefusedException(
                                    Reason.NOT_READY,
                                    topic.name() + "-" + to.index() + " is not open"));
            return;
        }
        Executor aside = services.scheduler()::execute;
        Refusal refusal =
                log.append(
                                batch,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                aside,
                                it -> end(durable, it))
                        .refusal();
        if (refusal != null && refusal.reason() == Reason.BUSY) {
            log.onCapacity(aside, () -> append(to, batch, durable));
        } else if (refusal != null) {
            end(durable, refusal);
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
                .commit(Decision.texts(number, acknowledged))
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

    /** Removes acknowledgements from the commit record after the queues have stored them. */
    CompletionStage<Void> forget(List<QueuedMessage> acknowledged) {
        Map<String, @Nullable String> none = new HashMap<>();
        acknowledged.forEach(message -> none.put(Decision.key(message), null));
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
