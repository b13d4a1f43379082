// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes the commit and abort markers of transactions, and retries until they are durable or their
 * topic is deleted. Thread-safe.
 */
final class TransactionMarkerWriter {
    /**
     * The transaction version: each transaction has its own epoch, which its marker increments
     * (KIP-890).
     */
    private static final int VERSION = 2;

    private static final long PAUSE_NANOS = 100_000_000;

    private final DeliveryServices services;
    private final Scheduler scheduler;

    TransactionMarkerWriter(DeliveryServices services) {
        this.services = services;
        this.scheduler = services.scheduler();
    }

    /**
     * The progress of writing a transaction's markers.
     *
     * @param placed completes when all markers have offsets, so that further records may follow
     *     them
     */
    record Ending(CompletableFuture<Void> placed, CompletableFuture<Void> durable) {
        static final Ending NONE =
                new Ending(
                        CompletableFuture.completedFuture(null),
                        CompletableFuture.completedFuture(null));
    }

    /** Writes the markers for the transaction with the given producer id and epoch. */
    Ending end(long producerId, int epoch, boolean commit, Collection<PartitionKey> partitions) {
        var marker = new TransactionMarker(producerId, (short) (epoch + 1), commit, 0);
        List<CompletableFuture<Void>> placed = new ArrayList<>();
        List<CompletableFuture<Void>> durable = new ArrayList<>();
        for (PartitionKey each : partitions) {
            var one = new Ending(new CompletableFuture<>(), new CompletableFuture<>());
            placed.add(one.placed);
            durable.add(one.durable);
            write(each, marker, one);
        }
        return new Ending(all(placed), all(durable));
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<Void>> each) {
        return CompletableFuture.allOf(each.toArray(CompletableFuture[]::new));
    }

    /**
     * Ends all transactions of a producer: prevents further commits, writes the markers of the
     * committed transaction, and aborts the rest.
     */
    void endAll(Positions positions, String key, long producerId) {
        var left = new AtomicReference<ProducerTransactions>();
        positions
                .change(
                        key,
                        state -> {
                            left.set(known(state, producerId).copy());
                            return PositionEvents.over(producerId);
                        })
                .thenCompose(over -> end(producerId, left.get()))
                .thenCompose(
                        ended ->
                                positions.change(
                                        key,
                                        state -> {
                                            known(state, producerId);
                                            return PositionEvents.ended(producerId);
                                        }))
                .whenComplete(
                        (ended, failed) -> {
                            if (failed != null && !isUnknown(failed)) {
                                scheduler.schedule(
                                        () -> endAll(positions, key, producerId), PAUSE_NANOS);
                            }
                        });
    }

    private CompletionStage<Void> end(long producerId, @Nullable ProducerTransactions left) {
        ProducerTransactions all = Objects.requireNonNull(left);
        return end(producerId, all.committed, true, all.committedIn)
                .durable
                .thenCompose(
                        committed ->
                                end(producerId, all.committed + 1, false, all.enlisted).durable);
    }

    /**
     * Returns the state of a producer, or throws if all its transactions have already been ended.
     */
    private static ProducerTransactions known(@Nullable PositionState state, long producerId) {
        ProducerTransactions known = state == null ? null : state.producers.get(producerId);
        if (known == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_PRODUCER, "producer " + producerId + " has no open transaction");
        }
        return known;
    }

    private static boolean isUnknown(Throwable failed) {
        return Stages.isRefusal(failed, Reason.UNKNOWN_PRODUCER);
    }

    private void write(PartitionKey to, TransactionMarker marker, Ending ending) {
        Topic topic = services.topics().find(to.topic());
        if (topic == null) {
            ended(ending);
            return;
        }
        Partition partition = topic.partition(to.index());
        if (partition == null) {
            scheduler.schedule(() -> write(to, marker, ending), PAUSE_NANOS);
            return;
        }
        Refusal refusal =
                ((TransactionalPartition) partition)
                        .endTransaction(
                                marker,
                                VERSION,
                                -1,
                                AckLevel.DURABLE,
                                scheduler::execute,
                                failed -> completed(to, marker, ending, failed))
                        .refusal();
        if (refusal == null) {
            ending.placed.complete(null);
        } else if (refusal.reason() == Reason.FENCED_PRODUCER) {
            ended(ending); // the marker was already written, and later records follow it
        } else if (refusal.reason() == Reason.BUSY) {
            partition.onCapacity(scheduler::execute, () -> write(to, marker, ending));
        } else {
            scheduler.schedule(() -> write(to, marker, ending), PAUSE_NANOS);
        }
    }

    private void completed(
            PartitionKey to, TransactionMarker marker, Ending ending, @Nullable Refusal failed) {
        if (failed == null) {
            ended(ending);
        } else {
            write(to, marker, ending);
        }
    }

    private static void ended(Ending ending) {
        ending.placed.complete(null);
        ending.durable.complete(null);
    }
}
