// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.queue.QueuedMessage;
import io.mortise.kernel.queue.ReservedMessages;
import io.mortise.kernel.transaction.GatheredTransaction.Batch;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.transaction.Transaction;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Commits the transactions of plugins, several at once, and has the queues catch up with those that
 * a crash has cut short. Any thread; nothing blocks.
 */
public final class PluginTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(PluginTransactions.class);

    /** So many are committed at once, and others wait. Never lowered: a start reads as many. */
    private static final int COMMITTERS = 64;

    private final DeliveryServices services;
    private final List<Committer> committers = new ArrayList<>();
    private final Executor lane;

    /** On the lane, as the next; the one that was used last is first. */
    private final ArrayDeque<Committer> idle = new ArrayDeque<>();

    private final ArrayDeque<Consumer<Committer>> waiting = new ArrayDeque<>();

    /** Commits wait until {@link #start} is through. */
    public PluginTransactions(
            DeliveryServices services, Positions positions, Transactions transactions) {
        this.services = services;
        this.lane = new SerialExecutor(services.scheduler()::execute);
        for (int i = 0; i < COMMITTERS; i++) {
            committers.add(new Committer(services, positions, transactions, i));
        }
    }

    /**
     * Starts the queues, without what committed transactions have acknowledged.
     *
     * @param positions of {@link Positions#start}
     * @return as {@link QueueRegistry#start}
     */
    public CompletionStage<Void> start(CompletionStage<Void> positions, QueueRegistry queues) {
        Map<Committer, List<QueuedMessage>> left = new HashMap<>();
        CompletionStage<List<QueuedMessage>> acknowledged =
                positions
                        .thenApply(_ -> read(left))
                        .exceptionally(
                                failed -> {
                                    LOG.error(
                                            "Positions cannot be read: connectors and transactions"
                                                    + " wait, and queues may deliver again what a"
                                                    + " transaction has acknowledged",
                                            failed);
                                    return List.of();
                                });
        return queues.start(acknowledged)
                .thenRun(
                        () -> {
                            for (Committer each : committers.reversed()) {
                                forget(each, left.getOrDefault(each, List.of()));
                            }
                        });
    }

    private List<QueuedMessage> read(Map<Committer, List<QueuedMessage>> into) {
        committers.forEach(each -> into.put(each, each.left()));
        return into.values().stream().flatMap(List::stream).toList();
    }

    /** One with nothing in it. */
    public Transaction begin() {
        return new GatheredTransaction(this, services.clock());
    }

    CompletionStage<Void> commit(
            Map<PartitionKey, Batch> batches, List<ReservedMessages> reserved) {
        var outcome = new CompletableFuture<Void>();
        if (!reserved.stream().allMatch(ReservedMessages::complete)) {
            end(reserved, false);
            outcome.completeExceptionally(
                    new RefusedException(
                            Reason.INVALID_TRANSACTION,
                            "a message that the transaction acknowledges is not its consumer's any"
                                    + " more"));
            return outcome;
        }
        lane.execute(
                () -> {
                    waiting.add(committer -> commit(committer, batches, reserved, outcome));
                    goOn();
                });
        return outcome;
    }

    private void commit(
            Committer committer,
            Map<PartitionKey, Batch> batches,
            List<ReservedMessages> reserved,
            CompletableFuture<Void> outcome) {
        List<QueuedMessage> messages =
                reserved.stream().flatMap(it -> it.messages().stream()).toList();
        committer
                .commit(batches, messages)
                .whenComplete(
                        (_, failed) -> {
                            // A queue that has ended may have done so with the broker: the
                            // decision stays for the next start then.
                            end(reserved, failed == null)
                                    .thenAccept(
                                            noted ->
                                                    forget(
                                                            committer,
                                                            noted && failed == null
                                                                    ? messages
                                                                    : List.of()));
                            if (failed == null) {
                                outcome.complete(null);
                            } else {
                                outcome.completeExceptionally(failed);
                            }
                        });
    }

    /** Completes with whether all queues have noted it. */
    private static CompletionStage<Boolean> end(
            List<ReservedMessages> reserved, boolean acknowledge) {
        return reserved.stream()
                .map(each -> each.end(acknowledge))
                .reduce(
                        CompletableFuture.completedFuture(true),
                        (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
    }

    private void forget(Committer committer, List<QueuedMessage> noted) {
        if (noted.isEmpty()) {
            free(committer);
        } else {
            committer.forget(noted).thenRun(() -> free(committer));
        }
    }

    private void free(Committer committer) {
        lane.execute(
                () -> {
                    idle.push(committer);
                    goOn();
                });
    }

    private void goOn() {
        while (!idle.isEmpty() && !waiting.isEmpty()) {
            waiting.remove().accept(idle.pop());
        }
    }
}
