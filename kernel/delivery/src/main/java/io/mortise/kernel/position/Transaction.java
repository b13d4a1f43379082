// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.TransactionalProducer.Identity;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One transaction. Readers of its partitions that read in offset order cannot pass its first record
 * until it ends, so it is aborted after a timeout. The writer builds batches with the attribute
 * {@code TRANSACTIONAL}, {@link #producerId}, {@link #epoch} and no sequence numbers. Not
 * thread-safe; the methods do not block.
 */
public final class Transaction {
    private final TransactionalProducer producer;
    private final Identity identity;
    private final short epoch;
    private final Set<PartitionKey> partitions = new LinkedHashSet<>();
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();
    private final Registration timeout;

    /** The reason for the abort, or null. Set before the abort becomes visible elsewhere. */
    private volatile @Nullable RefusedException aborted;

    Transaction(TransactionalProducer producer, Identity identity, long timeoutNanos) {
        this.producer = producer;
        this.identity = identity;
        this.epoch = identity.epoch;
        this.timeout = producer.schedule(() -> expire(timeoutNanos), timeoutNanos);
    }

    public long producerId() {
        return identity.producerId;
    }

    public short epoch() {
        return epoch;
    }

    /** Adds partitions to the transaction. The stage completes when they may be written to. */
    public CompletionStage<Void> enlist(Collection<PartitionKey> more) {
        partitions.addAll(more);
        List<PartitionKey> unknown =
                more.stream().filter(each -> !identity.enlisted.contains(each)).toList();
        boolean known = !identity.enlisted.isEmpty();
        identity.enlisted.addAll(unknown);
        return unlessAborted(
                producer.placed()
                        .thenCompose(
                                placed ->
                                        unknown.isEmpty()
                                                ? CompletableFuture.completedFuture(null)
                                                : producer.change(
                                                        PositionEvents.enlisted(
                                                                identity.producerId, unknown),
                                                        state -> checkOpen(state, known))));
    }

    /**
     * Returns a stage that also fails when the transaction is aborted, so that callers do not wait
     * indefinitely for an unavailable partition.
     */
    private CompletionStage<Void> unlessAborted(CompletionStage<Void> stage) {
        var answer = new CompletableFuture<Void>();
        stage.whenComplete((done, failed) -> answer(answer, failed));
        outcome.whenComplete(
                (committed, why) -> {
                    if (why != null) {
                        answer.completeExceptionally(why);
                    }
                });
        return answer;
    }

    private static void answer(CompletableFuture<Void> answer, @Nullable Throwable failed) {
        if (failed == null) {
            answer.complete(null);
        } else {
            answer.completeExceptionally(failed);
        }
    }

    /**
     * Throws if the transaction has been aborted.
     *
     * @param known true if the producer has enlisted before, so that the state must contain it
     */
    private void checkOpen(PositionState state, boolean known) {
        RefusedException why = aborted;
        if (why != null) {
            throw why;
        }
        ProducerTransactions noted = state.producers.get(identity.producerId);
        // A commit would advance the positions past aborted records.
        if (noted == null ? known : noted.over) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "a transaction of " + producer.name() + " was aborted by the broker");
        }
    }

    /**
     * Commits the written records, which must all be durable, and changes the positions atomically
     * with them. When the stage completes, both are guaranteed and the records become visible
     * shortly after. If it fails, either both or neither have taken effect.
     */
    public CompletionStage<Void> commit(Map<String, ? extends @Nullable String> changes) {
        boolean known = !identity.enlisted.isEmpty();
        producer.settled()
                .thenCompose(
                        settled ->
                                producer.change(
                                        PositionEvents.committed(
                                                identity.producerId, epoch, partitions, changes),
                                        state -> checkOpen(state, known)))
                .whenComplete((committed, failed) -> decided(failed));
        return outcome;
    }

    private void decided(@Nullable Throwable failed) {
        timeout.close();
        if (failed == null) {
            producer.committed(identity, partitions);
            outcome.complete(null);
        } else {
            producer.giveUp(identity);
            outcome.completeExceptionally(failed);
        }
    }

    /** Aborts the transaction. Has no effect after {@link #commit} has completed. */
    public void abort() {
        abort(new RefusedException(Reason.INVALID_TRANSACTION, "the transaction was aborted"));
    }

    private void abort(RefusedException why) {
        if (!outcome.isDone()) {
            aborted = why;
            timeout.close();
            producer.giveUp(identity);
            outcome.completeExceptionally(why);
        }
    }

    private void expire(long nanos) {
        abort(
                new RefusedException(
                        Reason.STORAGE_UNAVAILABLE,
                        "a transaction of "
                                + producer.name()
                                + " did not complete within "
                                + nanos / 1_000_000_000
                                + " s and was aborted: one of its partitions is not accepting"
                                + " records"));
    }
}
