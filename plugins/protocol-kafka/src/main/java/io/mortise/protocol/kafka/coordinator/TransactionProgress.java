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
 * Executes the coordinator's decisions: builds their records, closes the transaction's {@link
 * WriteGate} and completes prepared transactions. Any operation that finds a prepared transaction
 * starts its completion, so none is left behind after a failed write or a restart. Runs on the
 * coordinator thread unless a method states otherwise.
 */
final class TransactionProgress {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionProgress.class);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final TransactionRuntime runtime;
    private final TransactionRules rules;
    private final TransactionMarkers markers;
    private final TransactionMetrics metrics;

    /**
     * The gate of each transactional id, from the transaction's first write until its completion.
     */
    private final Map<String, WriteGate> gates = new ConcurrentHashMap<>();

    /**
     * The completion in progress for each transactional id. Only one at a time writes markers, and
     * the id's state does not change meanwhile.
     */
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

    /** Returns the gate of the id's transaction, whether open or closed, or null. Thread-safe. */
    @Nullable WriteGate gate(String id) {
        return gates.get(id);
    }

    /** Returns an open gate for the producer's ongoing transaction, creating it if necessary. */
    WriteGate open(TransactionalProducer producer) {
        return gates.compute(
                producer.transactionalId(),
                (_, known) ->
                        known != null && known.serves(producer)
                                ? known
                                : new WriteGate(producer, known));
    }

    /**
     * Closes the gates of a state partition that this node no longer leads, so that its producers
     * must be verified again. Thread-safe.
     */
    void closeGates(int partition) {
        gates.forEach(
                (id, gate) -> {
                    if (runtime.partitionFor(id) == partition) {
                        var _ = gate.close();
                    }
                });
    }

    /**
     * Returns a future that completes normally when the attempt to complete the id's prepared
     * transaction succeeds or fails, or null if no attempt is in progress. Thread-safe.
     */
    @Nullable CompletableFuture<Void> ending(String id) {
        return endings.get(id);
    }

    /**
     * Returns the records that the caller must write for the transition from {@code state} to
     * {@code next}. Starts completing the transaction if it is prepared.
     *
     * @param next the new state, or null if nothing changes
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
        // The read is queued after the decision and completes when the decision is durable.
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

    /**
     * Closes the id's gate. The future completes when no write of the transaction is in progress.
     */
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
        // Waiting requests are queued directly after this operation, so the next transaction begins
        // in the same write.
        ending.complete(null);
        return new CoordinatorResult<>(
                List.of(TransactionRecords.record(id, rules.complete(state))));
    }

    private @Nullable Void failed(String id, CompletableFuture<Void> ending, Throwable thrown) {
        if (Errors.forException(thrown) == Errors.UNKNOWN_SERVER_ERROR) {
            LOG.error("Cannot complete a prepared transaction; the coordinator will retry", thrown);
        }
        endings.remove(id, ending);
        ending.complete(null);
        return null;
    }
}
