// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.broker.Partition.TransactionEnd;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Carries decisions out: writes them, closes the transaction's {@link WriteGate}, and takes a
 * prepared transaction to its completion. Whoever meets a prepared one sets that going, so none
 * stays behind after a failed write or a restart. The runtime's thread unless a method says other.
 */
final class TransactionProgress {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionProgress.class);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final TransactionRuntime runtime;
    private final TransactionRules rules;
    private final TransactionMarkers markers;
    private final TransactionMetrics metrics;

    /** By transactional id, from a transaction's first write until it is complete. */
    private final Map<String, WriteGate> gates = new ConcurrentHashMap<>();

    /** By transactional id: one at a time writes markers, and nothing else happens meanwhile. */
    private final Map<String, CompletableFuture<Void>> endings = new ConcurrentHashMap<>();

    TransactionProgress(
            TransactionRuntime runtime,
            TransactionRules rules,
            TransactionMarkers markers,
            TransactionMetrics metrics) {
        this.runtime = runtime;
        this.rules = rules;
        this.markers = markers;
        this.metrics = metrics;
    }

    /** The gate of an id's transaction, open or not. Any thread. */
    @Nullable WriteGate gate(String id) {
        return gates.get(id);
    }

    /** The open gate of a producer whose transaction is ongoing. */
    WriteGate open(TransactionalProducer producer) {
        return gates.compute(
                producer.transactionalId(),
                (_, known) ->
                        known != null && known.serves(producer)
                                ? known
                                : new WriteGate(producer, known));
    }

    /** The partition is not led here any more: its producers have to ask again. Any thread. */
    void closeGates(int partition) {
        gates.forEach(
                (id, gate) -> {
                    if (runtime.partitionFor(id) == partition) {
                        var _ = gate.close();
                    }
                });
    }

    /**
     * Completes, never exceptionally, when the id's prepared transaction is complete or an attempt
     * at that has failed; null if none is being ended. Any thread.
     */
    @Nullable CompletableFuture<Void> ending(String id) {
        return endings.get(id);
    }

    /**
     * The records of a step from {@code state} to {@code next}, which the caller has written.
     *
     * @param next null if nothing changes
     */
    List<CoordinatorRecord> step(
            String id, @Nullable TxnTransitMetadata state, @Nullable TxnTransitMetadata next) {
        TxnTransitMetadata now = next == null ? state : next;
        if (now != null && TransactionRules.prepared(now)) {
            end(id);
        }
        return next == null ? List.of() : List.of(TransactionRecords.record(id, next));
    }

    private void end(String id) {
        var _ = closeGate(id);
        var ending = new CompletableFuture<Void>();
        if (endings.putIfAbsent(id, ending) != null) {
            return;
        }
        int partition = runtime.partitionFor(id);
        int epoch = runtime.epoch(partition);
        // The read follows the decision, and completes when that is durable.
        var _ =
                runtime.read(partition, shard -> Optional.ofNullable(shard.state(id)))
                        .thenApply(
                                state ->
                                        state.filter(TransactionRules::prepared)
                                                .orElseThrow(Errors.NOT_COORDINATOR::exception))
                        .thenCompose(
                                state ->
                                        closeGate(id)
                                                .thenCompose(_ -> mark(state, partition, epoch)))
                        .thenCompose(
                                _ ->
                                        runtime.write(
                                                partition,
                                                shard -> complete(shard, id, epoch, ending)))
                        .exceptionally(thrown -> failed(id, ending, thrown));
    }

    /** Completes when nobody writes in the id's transaction any more. */
    private CompletableFuture<Void> closeGate(String id) {
        WriteGate gate = gates.get(id);
        return gate == null ? DONE : gate.close();
    }

    private CompletableFuture<Void> mark(TxnTransitMetadata state, int partition, int epoch) {
        var end =
                new TransactionEnd(
                        state.producerId(),
                        state.producerEpoch(),
                        state.txnState() == TransactionState.PREPARE_COMMIT,
                        epoch,
                        state.clientTransactionVersion().featureLevel());
        BooleanSupplier leading = () -> leads(partition, epoch);
        return CompletableFuture.allOf(
                state.topicPartitions().stream()
                        .map(it -> markers.deliver(it, end, leading))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private boolean leads(int partition, int epoch) {
        return epoch != TransactionRuntime.NOT_LEADING && runtime.epoch(partition) == epoch;
    }

    private CoordinatorResult<Void, CoordinatorRecord> complete(
            TransactionShard shard, String id, int epoch, CompletableFuture<Void> ending) {
        TxnTransitMetadata state = shard.state(id);
        if (state == null
                || !TransactionRules.prepared(state)
                || !leads(runtime.partitionFor(id), epoch)) {
            throw Errors.NOT_COORDINATOR.exception();
        }
        (state.txnState() == TransactionState.PREPARE_COMMIT ? metrics.committed : metrics.aborted)
                .add(1);
        gates.remove(id);
        endings.remove(id);
        // Who waits goes on right behind this: the next transaction begins in the same write.
        ending.complete(null);
        return new CoordinatorResult<>(
                List.of(TransactionRecords.record(id, rules.complete(state))));
    }

    private @Nullable Void failed(String id, CompletableFuture<Void> ending, Throwable thrown) {
        if (Errors.forException(thrown) == Errors.UNKNOWN_SERVER_ERROR) {
            LOG.error("ending a transaction failed; it will be tried again", thrown);
        }
        endings.remove(id, ending);
        ending.complete(null);
        return null;
    }
}
