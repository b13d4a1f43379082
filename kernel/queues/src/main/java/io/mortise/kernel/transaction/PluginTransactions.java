// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.publish.DelayedPublishes;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.queue.core.ReservedMessages;
import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.transaction.Transaction;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Commits the transactions of plugins concurrently, and after a crash applies the committed
 * acknowledgements that the queues had not stored. Thread-safe; never blocks.
 */
public final class PluginTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(PluginTransactions.class);

    /**
     * The maximum number of concurrent commits. It must never be lowered, because recovery reads
     * this many commit records.
     */
    private static final int COMMITTERS = 64;

    private final DeliveryServices services;
    private final List<Committer> committers = new ArrayList<>();
    private final Executor lane;
    private final BooleanSupplier holdsRecords;

    /**
     * The idle committers, most recently used first. This field and {@code waiting} are confined to
     * the serial executor.
     */
    private final ArrayDeque<Committer> idle = new ArrayDeque<>();

    private final ArrayDeque<Consumer<Committer>> waiting = new ArrayDeque<>();

    /**
     * Creates the service. Commits wait until {@link #start} has completed.
     *
     * @param holdsRecords true if the feature level allows a commit record to list held records
     */
    public PluginTransactions(
            DeliveryServices services,
            Positions positions,
            Transactions transactions,
            BooleanSupplier holdsRecords) {
        this.holdsRecords = holdsRecords;
        this.services = services;
        this.lane = new SerialExecutor(services.scheduler()::execute);
        for (int i = 0; i < COMMITTERS; i++) {
            committers.add(new Committer(services, positions, transactions, i));
        }
    }

    /**
     * Starts the queues and applies the acknowledgements of committed transactions.
     *
     * @param positions the stage returned by {@link Positions#start}
     * @return a stage that completes like that of {@link QueueRegistry#start}
     */
    public CompletionStage<Void> start(CompletionStage<Void> positions, QueueRegistry queues) {
        Map<Committer, List<QueuedMessage>> left = new HashMap<>();
        CompletionStage<List<QueuedMessage>> acknowledged =
                positions
                        .thenApply(_ -> read(left))
                        .exceptionally(
                                failed -> {
                                    LOG.error(
                                            "Cannot read the stored positions. Connectors and"
                                                    + " transactions are blocked, and queues may"
                                                    + " redeliver messages that a transaction"
                                                    + " acknowledged",
                                            failed);
                                    return List.of();
                                });
        return queues.start(acknowledged)
                .thenRun(
                        () -> {
                            if (left.size() == COMMITTERS) {
                                cancelUncommitted();
                            }
                            for (Committer each : committers.reversed()) {
                                finish(each, true, left.getOrDefault(each, List.of()));
                            }
                        });
    }

    /** Drops the records that an earlier run has held and not committed. Precedes all commits. */
    private void cancelUncommitted() {
        HeldMessages held = services.held();
        if (held == null) {
            return;
        }
        Set<Long> committed = new HashSet<>();
        committers.forEach(each -> committed.addAll(each.heldIds()));
        held.undecided(DelayedPublishes.TRANSACTION_OWNER)
                .thenApply(ids -> ids.stream().filter(id -> !committed.contains(id)).toList())
                .thenCompose(ids -> new DelayedRecords(services, ids).cancel())
                .whenComplete(
                        (_, failed) -> {
                            if (failed != null) {
                                LOG.warn(
                                        "Cannot drop the delayed messages of aborted transactions;"
                                                + " they stay invisible until the next start drops"
                                                + " them: {}",
                                        failed.getMessage());
                            }
                        });
    }

    private List<QueuedMessage> read(Map<Committer, List<QueuedMessage>> into) {
        committers.forEach(each -> into.put(each, each.recover()));
        return into.values().stream().flatMap(List::stream).toList();
    }

    /** Begins an empty transaction. */
    public Transaction begin() {
        return new GatheredTransaction(this, services);
    }

    /**
     * Commits once all records have their partitions, or returns the messages if one is refused.
     */
    CompletionStage<Void> commit(
            CompletionStage<TransactionBatches> routed, List<ReservedMessages> reserved) {
        return routed.thenApply(this::requireSupported)
                .whenComplete(
                        (_, failed) -> {
                            if (failed != null) {
                                end(reserved, false);
                            }
                        })
                .thenCompose(batches -> commit(batches, reserved));
    }

    private TransactionBatches requireSupported(TransactionBatches batches) {
        if (!batches.delayed().isEmpty() && !holdsRecords.getAsBoolean()) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "a transaction can send a delayed message to a topic only from feature level 23"
                            + " on; finish the upgrade");
        }
        return batches;
    }

    private CompletionStage<Void> commit(
            TransactionBatches batches, List<ReservedMessages> reserved) {
        var outcome = new CompletableFuture<Void>();
        if (!reserved.stream().allMatch(ReservedMessages::complete)) {
            end(reserved, false);
            outcome.completeExceptionally(
                    new RefusedException(
                            Reason.INVALID_TRANSACTION,
                            "a message that the transaction acknowledges is no longer held by its"
                                    + " consumer"));
            return outcome;
        }
        if (batches.partitions().isEmpty()
                && batches.delayed().isEmpty()
                && reserved.stream().allMatch(it -> it.durableMessages().isEmpty())) {
            return end(reserved, true).thenAccept(_ -> {}); // There is nothing to store.
        }
        lane.execute(
                () -> {
                    waiting.add(committer -> commit(committer, batches, reserved, outcome));
                    serveWaiting();
                });
        return outcome;
    }

    private void commit(
            Committer committer,
            TransactionBatches batches,
            List<ReservedMessages> reserved,
            CompletableFuture<Void> outcome) {
        List<QueuedMessage> messages =
                reserved.stream().flatMap(it -> it.durableMessages().stream()).toList();
        committer
                .commit(batches, messages)
                .whenComplete(
                        (_, failed) -> {
                            // A queue may have ended because the broker is stopping. In that case
                            // the commit record is kept for the next start.
                            end(reserved, failed == null)
                                    .thenAccept(
                                            noted ->
                                                    finish(
                                                            committer,
                                                            failed == null,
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

    /** Acknowledges or requeues the messages, and completes with true if all queues stored that. */
    private static CompletionStage<Boolean> end(
            List<ReservedMessages> reserved, boolean acknowledge) {
        return reserved.stream()
                .map(each -> each.end(acknowledge))
                .reduce(
                        CompletableFuture.completedFuture(true),
                        (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
    }

    private void finish(Committer committer, boolean committed, List<QueuedMessage> stored) {
        committer.finish(committed, stored).thenRun(() -> free(committer));
    }

    private void free(Committer committer) {
        lane.execute(
                () -> {
                    idle.push(committer);
                    serveWaiting();
                });
    }

    private void serveWaiting() {
        while (!idle.isEmpty() && !waiting.isEmpty()) {
            waiting.remove().accept(idle.pop());
        }
    }
}
