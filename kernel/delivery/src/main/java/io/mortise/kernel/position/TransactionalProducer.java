// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.TransactionMarkerWriter.Ending;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Registration;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Writes successive transactions for one name. Must be used by one caller at a time; the methods do
 * not block. A transaction that is left open is aborted when another writer begins under the name,
 * or when the broker starts.
 */
public final class TransactionalProducer {
    /** The epoch at which a new producer id is needed. Each transaction has its own epoch. */
    private static final short LAST_EPOCH = Short.MAX_VALUE - 2;

    private final Transactions transactions;
    private final Positions positions;
    private final String key;
    private final long ownerEpoch;

    /** Guarded by this, as is {@link #last}. */
    private @Nullable Identity identity;

    private Ending last = Ending.NONE;

    /** A producer id, with its current epoch and its enlisted partitions. */
    static final class Identity {
        final long producerId;
        final Set<PartitionKey> enlisted = new HashSet<>();
        short epoch;

        Identity(long producerId) {
            this.producerId = producerId;
        }
    }

    TransactionalProducer(
            Transactions transactions, Positions positions, String key, long ownerEpoch) {
        this.transactions = transactions;
        this.positions = positions;
        this.key = key;
        this.ownerEpoch = ownerEpoch;
    }

    /** Begins a transaction. The previous transaction must have ended. */
    public synchronized CompletionStage<Transaction> begin() {
        Identity known = identity;
        if (known != null && known.epoch == LAST_EPOCH) {
            giveUp(known);
            known = null;
        }
        CompletionStage<Identity> ready =
                known == null
                        ? transactions.producerId().thenApply(this::identify)
                        : CompletableFuture.completedFuture(known);
        return ready.thenApply(it -> new Transaction(this, it, transactions.timeoutNanos()));
    }

    private synchronized Identity identify(long producerId) {
        Identity made = new Identity(producerId);
        identity = made;
        return made;
    }

    /** Closes the producer and ends its transactions, so that no recovery is needed. */
    public synchronized void close() {
        Identity known = identity;
        if (known != null) {
            giveUp(known);
        }
    }

    /** Retires a producer id: aborts its open transaction and completes its committed one. */
    synchronized void giveUp(Identity of) {
        if (identity == of) {
            identity = null;
            last = Ending.NONE; // the next producer id need not wait for these markers
            if (!of.enlisted.isEmpty()) {
                positions.ends().endAll(positions, key, of.producerId);
            }
        }
    }

    /** Writes the commit markers of the current transaction, and increments the epoch. */
    synchronized void committed(Identity by, Set<PartitionKey> partitions) {
        last = positions.ends().end(by.producerId, by.epoch, true, partitions);
        by.epoch++;
    }

    /**
     * Returns a stage that completes when records may be written after the last transaction's
     * markers.
     */
    public synchronized CompletionStage<Void> placed() {
        return last.placed();
    }

    /** Returns a stage that completes when all markers of the last transaction are durable. */
    synchronized CompletionStage<Void> settled() {
        return last.durable();
    }

    /**
     * Appends an event unless another writer has fenced this one.
     *
     * @param check throws if the event is no longer valid
     */
    CompletionStage<Void> change(ByteBuf event, Consumer<PositionState> check) {
        return positions.change(
                key,
                state -> {
                    Positions.check(state, name(), ownerEpoch);
                    check.accept(Objects.requireNonNull(state));
                    return event;
                });
    }

    String name() {
        return StateLog.id(key);
    }

    Registration schedule(Runnable task, long delayNanos) {
        return positions.scheduler().schedule(task, delayNanos);
    }
}
