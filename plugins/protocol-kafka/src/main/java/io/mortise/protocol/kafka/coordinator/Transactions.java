// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.coordinator.TransactionRules.Decision;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolTransactions.Owner;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The transaction coordinator of one tenant. Thread-safe. Futures complete on the coordinator
 * thread when their result is durable; errors are reported as Kafka error codes in the outcomes.
 *
 * <p>Where Kafka returns CONCURRENT_TRANSACTIONS and the client retries after a backoff, this
 * coordinator lets the request wait for the markers of the previous transaction.
 */
public final class Transactions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);

    /**
     * The maximum time that a request waits for markers, producer ids or a partition that is
     * loading.
     */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The result of a request, with the producer id and epoch that the producer must use next. */
    public record Outcome(Errors error, long producerId, short producerEpoch) {
        /** Returns an outcome without a producer id or epoch. */
        public static Outcome failed(Errors error) {
            return new Outcome(error, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
        }
    }

    /**
     * The result of checking whether a producer may write.
     *
     * @param gate the entered gate, which the caller must leave; null unless the error is NONE
     */
    public record Admission(Errors error, @Nullable WriteGate gate) {}

    private final TenantId tenant;
    private final Topics topics;
    private final Scheduler scheduler;
    private final Clock clock;
    private final MemoryBudget memory;
    private final TransactionSettings settings;
    private final TransactionRuntime runtime;
    private final TransactionRules rules;
    private final TransactionDelays delays;
    private final TransactionMarkers markers;
    private final TransactionProgress progress;
    private final TransactionSweep sweep;
    private final Elections elections;
    private @Nullable Registration sweeps;
    private volatile boolean closed;

    /**
     * Starts the coordinator's threads and loads {@code log}. The context class loader must be the
     * plugin's.
     */
    Transactions(
            ProtocolContext context,
            Topic log,
            TransactionSettings settings,
            GroupCoordinators groups,
            ProducerIds producerIds,
            TransactionDelays delays,
            TransactionMetrics metrics) {
        this.tenant = log.tenant();
        this.topics = context.broker().topics();
        this.scheduler = context.scheduler();
        this.clock = context.clock();
        this.memory = context.broker().memory();
        this.settings = settings;
        this.runtime = new TransactionRuntime(new TopicCoordinatorLog(log), scheduler, clock);
        this.rules = new TransactionRules(clock, producerIds::poll, producerIds.firstIntact());
        this.delays = delays;
        this.markers = new TransactionMarkers(tenant, topics, groups, delays, scheduler);
        this.progress = new TransactionProgress(runtime, rules, markers, metrics);
        this.sweep =
                new TransactionSweep(
                        runtime, rules, progress, metrics, clock, settings.idExpirationMillis());
        this.elections = new Elections(log, new Leadership(), scheduler);
        elections.check();
    }

    private final class Leadership implements LeadershipListener {
        @Override
        public void onElection(int partition, int leaderEpoch) {
            runtime.onElection(partition, leaderEpoch);
        }

        @Override
        public void onResignation(int partition) {
            runtime.onResignation(partition);
            progress.closeGates(partition);
        }
    }

    // Producers.

    /** Handles InitProducerId for a transactional producer. */
    public CompletableFuture<Outcome> init(TransactionalProducer producer, int timeoutMillis) {
        if (producer.transactionalId().isEmpty() || (producer.id() < 0) != (producer.epoch() < 0)) {
            return CompletableFuture.completedFuture(Outcome.failed(Errors.INVALID_REQUEST));
        }
        if (timeoutMillis <= 0 || timeoutMillis > settings.maxTimeoutMillis()) {
            return CompletableFuture.completedFuture(
                    Outcome.failed(Errors.INVALID_TRANSACTION_TIMEOUT));
        }
        return decide(
                producer.transactionalId(),
                state ->
                        state == null && memory.admit("a transactional id") != null
                                ? new Decision(null, Outcome.failed(Errors.POLICY_VIOLATION))
                                : rules.init(state, producer, timeoutMillis));
    }

    /**
     * Handles AddPartitionsToTxn and AddOffsetsToTxn, which producers send with transaction version
     * 1.
     */
    public CompletableFuture<Outcome> enlist(
            TransactionalProducer producer, Collection<TopicPartition> partitions) {
        return enlist(producer, partitions, TransactionVersion.TV_1);
    }

    private CompletableFuture<Outcome> enlist(
            TransactionalProducer producer,
            Collection<TopicPartition> partitions,
            TransactionVersion version) {
        return pass(
                producer, partitions, state -> rules.enlist(state, producer, partitions, version));
    }

    /**
     * Verifies that all partitions belong to the transaction. The outcome is TRANSACTION_ABORTABLE
     * otherwise.
     */
    public CompletableFuture<Outcome> verify(
            TransactionalProducer producer, Collection<TopicPartition> partitions) {
        return pass(producer, partitions, state -> rules.verify(state, producer, partitions));
    }

    /**
     * The fast path of {@link #admit}. Enters and returns the gate if the partitions are known to
     * belong to the transaction, otherwise returns null.
     */
    private @Nullable WriteGate enter(
            TransactionalProducer producer, Collection<TopicPartition> partitions) {
        WriteGate gate = progress.gate(producer.transactionalId());
        return gate != null && gate.enter(producer, partitions) ? gate : null;
    }

    /**
     * Admits a producer's writes to partitions of its transaction.
     *
     * @param enlist true to add the partitions (transaction version 2), false if they must already
     *     belong to the transaction
     */
    public CompletableFuture<Admission> admit(
            TransactionalProducer producer, Collection<TopicPartition> partitions, boolean enlist) {
        WriteGate gate = enter(producer, partitions);
        if (gate != null) {
            return CompletableFuture.completedFuture(new Admission(Errors.NONE, gate));
        }
        CompletableFuture<Outcome> asked =
                enlist
                        ? enlist(producer, partitions, TransactionVersion.TV_2)
                        : verify(producer, partitions);
        return asked.thenApply(
                outcome -> {
                    if (outcome.error() != Errors.NONE) {
                        return new Admission(outcome.error(), null);
                    }
                    WriteGate entered =
                            enter(producer, partitions); // null if the transaction has just ended
                    return new Admission(
                            entered == null ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE,
                            entered);
                });
    }

    /**
     * Like {@link #decide}, but on success also opens the transaction's gate for the partitions.
     */
    private CompletableFuture<Outcome> pass(
            TransactionalProducer producer,
            Collection<TopicPartition> partitions,
            Function<@Nullable TxnTransitMetadata, Decision> rule) {
        var gate = new AtomicReference<WriteGate>();
        return decide(
                        producer.transactionalId(),
                        state -> {
                            Decision decision = rule.apply(state);
                            if (decision.outcome().error() == Errors.NONE) {
                                gate.set(progress.open(producer));
                            }
                            return decision;
                        })
                .thenApply(
                        outcome -> {
                            if (outcome.error() == Errors.NONE) {
                                gate.get().admit(partitions);
                            }
                            return outcome;
                        });
    }

    /**
     * Handles EndTxn. The future completes when the decision is durable; the markers are written
     * afterwards.
     *
     * @param raisesEpoch whether the producer uses transaction version 2 (KIP-890)
     */
    public CompletableFuture<Outcome> end(
            TransactionalProducer producer, boolean commit, boolean raisesEpoch) {
        TransactionVersion version =
                raisesEpoch ? TransactionVersion.TV_2 : TransactionVersion.TV_1;
        return decide(
                producer.transactionalId(), state -> rules.end(state, producer, commit, version));
    }

    private CompletableFuture<Outcome> decide(
            String id, Function<@Nullable TxnTransitMetadata, Decision> rule) {
        var question = new RetryingOperation(id, rule);
        question.run();
        return question.answer;
    }

    /**
     * Applies a rule to the state of a transactional id, retrying until a deadline while the
     * outcome is a temporary error.
     */
    private final class RetryingOperation implements Runnable {
        private final CompletableFuture<Outcome> answer = new CompletableFuture<>();
        private final long deadlineNanos = clock.nanoTime() + MAX_WAIT_NANOS;
        private final String id;
        private final Function<@Nullable TxnTransitMetadata, Decision> rule;

        /** The transaction completion that the last attempt must wait for, or null. */
        private volatile @Nullable CompletableFuture<Void> ending;

        RetryingOperation(String id, Function<@Nullable TxnTransitMetadata, Decision> rule) {
            this.id = id;
            this.rule = rule;
        }

        @Override
        public void run() {
            var _ =
                    runtime.write(runtime.partitionFor(id), this::apply)
                            .exceptionally(thrown -> Outcome.failed(errorOf(thrown)))
                            .thenAccept(this::heard);
        }

        private CoordinatorResult<Outcome, CoordinatorRecord> apply(TransactionShard shard) {
            TxnTransitMetadata state = shard.state(id);
            Decision decision = rule.apply(state);
            List<CoordinatorRecord> records = progress.step(id, state, decision.next());
            ending = progress.ending(id);
            return new CoordinatorResult<>(records, decision.outcome());
        }

        private void heard(Outcome outcome) {
            long leftNanos = deadlineNanos - clock.nanoTime();
            boolean concurrent = outcome.error() == Errors.CONCURRENT_TRANSACTIONS;
            boolean later = concurrent || outcome.error() == Errors.COORDINATOR_LOAD_IN_PROGRESS;
            CompletableFuture<Void> awaited = ending;
            if (!later || leftNanos <= 0 || closed) {
                answer.complete(outcome);
            } else if (concurrent && awaited != null) {
                Registration limit = scheduler.schedule(() -> answer.complete(outcome), leftNanos);
                var _ = awaited.thenRun(() -> askAgain(limit));
            } else {
                scheduler.schedule(this, PAUSE_NANOS);
            }
        }

        private void askAgain(Registration limit) {
            limit.close();
            if (!answer.isDone()) {
                run();
            }
        }
    }

    /**
     * Maps a runtime failure to the error for the client. Most errors make the client look up its
     * coordinator again.
     */
    public static Errors errorOf(Throwable thrown) {
        Errors error = Errors.forException(thrown);
        return switch (error) {
            case COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR -> error;
            case UNKNOWN_SERVER_ERROR, MESSAGE_TOO_LARGE -> {
                LOG.error(
                        "Unexpected error in the transaction coordinator; the request fails "
                                + "with UNKNOWN_SERVER_ERROR",
                        thrown);
                yield Errors.UNKNOWN_SERVER_ERROR;
            }
            default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }

    // Administration.

    /** Returns the view that serves DescribeTransactions and ListTransactions. */
    public TransactionListing listing() {
        return new TransactionListing(runtime, clock);
    }

    /** Returns the owners of the unfinished transactions, by producer id. */
    CompletableFuture<Map<Long, Owner>> owners() {
        return runtime.select(state -> !state.topicPartitions().isEmpty())
                .thenApply(
                        states -> {
                            Map<Long, Owner> owners = new HashMap<>();
                            states.forEach(
                                    (id, state) -> owners.put(state.producerId(), owner(id)));
                            return owners;
                        });
    }

    private Owner owner(String id) {
        WriteGate gate = progress.gate(id);
        Owner writer = gate == null ? null : gate.owner();
        return writer == null ? new Owner(id, null, null) : writer;
    }

    /**
     * Aborts a producer's open transaction in a partition. If this coordinator knows the
     * transaction, it ends in all partitions, and an existing decision is kept. The broker's own
     * transactions, such as a source connector's, are refused with INVALID_TXN_STATE.
     */
    public CompletableFuture<Errors> abort(Partition partition, long producerId) {
        var name = new TopicPartition(partition.topic().name(), partition.index());
        return runtime.select(
                        it -> it.producerId() == producerId && it.topicPartitions().contains(name))
                .thenCompose(
                        known ->
                                known.isEmpty()
                                        ? abortHanging(partition, name, producerId)
                                        : abortKnown(known.entrySet().iterator().next()))
                .exceptionally(Transactions::errorOf);
    }

    private CompletableFuture<Errors> abortKnown(Map.Entry<String, TxnTransitMetadata> seen) {
        return decide(seen.getKey(), state -> rules.abortIfStill(state, seen.getValue()))
                .thenApply(Outcome::error);
    }

    private CompletableFuture<Errors> abortHanging(
            Partition partition, TopicPartition name, long producerId) {
        return partition.producers().stream()
                .filter(it -> it.id() == producerId && it.transactionStartOffset() >= 0)
                .findAny()
                .map(
                        it ->
                                TransactionRecovery.openByClient(name, it)
                                        ? markers.write(name, TransactionRecovery.abortOf(it))
                                        : CompletableFuture.completedFuture(
                                                Errors.INVALID_TXN_STATE))
                .orElseGet(() -> CompletableFuture.completedFuture(Errors.NONE));
    }

    // Start and stop.

    /**
     * Waits until the state log is loaded and repairs the inconsistencies that {@link
     * TransactionRecovery} finds, retrying markers for up to 30 seconds. Must be called before
     * requests are served.
     */
    CompletableFuture<Void> recover() {
        if (IntStream.range(0, runtime.partitions())
                .anyMatch(it -> runtime.epoch(it) == TransactionRuntime.NOT_LEADING)) {
            // Another node may know the transactions that this node does not.
            return CompletableFuture.completedFuture(null);
        }
        Collection<Topic> all = topics.all(tenant);
        return CompletableFuture.allOf(
                        all.stream()
                                .map(it -> it.opened().toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> loaded())
                .thenComposeAsync(
                        states ->
                                CompletableFuture.allOf(
                                        repair(TransactionRecovery.compare(states, all)),
                                        delays.keepOnly(tenant, states.values())),
                        scheduler::execute);
    }

    private CompletableFuture<Map<String, TxnTransitMetadata>> loaded() {
        Executor paused = task -> scheduler.schedule(task, PAUSE_NANOS);
        return runtime.select(_ -> true)
                .exceptionallyComposeAsync(
                        thrown ->
                                Errors.forException(thrown) == Errors.COORDINATOR_LOAD_IN_PROGRESS
                                        ? loaded()
                                        : CompletableFuture.failedFuture(thrown),
                        paused);
    }

    private CompletableFuture<Void> repair(TransactionRecovery.Findings findings) {
        long deadline = clock.nanoTime() + 6 * MAX_WAIT_NANOS;
        BooleanSupplier wanted = () -> !closed && clock.nanoTime() - deadline < 0;
        return CompletableFuture.allOf(
                        findings.aborts().stream()
                                .map(it -> markers.deliver(it.partition(), it.marker(), wanted))
                                .toArray(CompletableFuture<?>[]::new))
                .thenCompose(
                        _ ->
                                CompletableFuture.allOf(
                                        findings.overtaken().stream()
                                                .map(this::forget)
                                                .toArray(CompletableFuture<?>[]::new)));
    }

    /**
     * Aborts the id's transaction and deletes its state, so that its next producer gets a new
     * producer id.
     */
    private CompletableFuture<Void> forget(String id) {
        return decide(id, rules::abort)
                .thenCompose(
                        ended ->
                                ended.error() != Errors.NONE
                                        ? CompletableFuture.failedFuture(ended.error().exception())
                                        : runtime.write(
                                                runtime.partitionFor(id),
                                                _ ->
                                                        new CoordinatorResult<>(
                                                                List.of(
                                                                        TransactionRecords
                                                                                .tombstone(id)))));
    }

    /** Starts enforcing timeouts and completing transactions that were prepared before startup. */
    synchronized void startSweeps() {
        if (!closed) {
            sweep.run();
            sweeps = scheduler.repeat(sweep, TransactionSweep.INTERVAL_NANOS);
        }
    }

    Stream<TransactionMetrics.Statistics> census() {
        return sweep.census();
    }

    /** Stops the coordinator. Open transactions remain open and are resumed at the next start. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (sweeps != null) {
                sweeps.close();
            }
        }
        elections.close();
        runtime.close();
    }
}
