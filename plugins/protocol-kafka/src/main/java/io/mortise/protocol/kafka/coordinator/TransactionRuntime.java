// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.util.concurrent.ImmediateEventExecutor;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetricsShard;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetricsImpl;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.timeline.SnapshotRegistry;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs Kafka's {@link CoordinatorRuntime} on one {@code __transaction_state} topic. Operations run
 * sequentially on the coordinator thread, and complete there when everything they read or wrote is
 * durable. Thread-safe.
 */
final class TransactionRuntime implements LeadershipListener, AutoCloseable {
    /** The epoch of a partition that this node does not lead. */
    static final int NOT_LEADING = -1;

    private static final String NAME = "kafka-transactions";
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);
    private static final int CACHED_BUFFER_BYTES = 1 << 20;

    private final LogPartitionWriter writer;
    private final Metrics metrics = new Metrics();
    private final CoordinatorRuntime<TransactionShard, CoordinatorRecord> runtime;
    private final AtomicIntegerArray epochs;

    /**
     * Creates the runtime and starts its threads. The caller's context class loader must be the
     * plugin's.
     */
    TransactionRuntime(CoordinatorLog log, Scheduler scheduler, Clock clock) {
        writer = new LogPartitionWriter(log);
        epochs = new AtomicIntegerArray(log.partitions());
        for (int i = 0; i < epochs.length(); i++) {
            epochs.set(i, NOT_LEADING);
        }
        Time time = new ClockTime(clock);
        var serde = new TransactionCoordinatorRecordSerde();
        var runtimeMetrics = new CoordinatorRuntimeMetricsImpl(metrics, NAME, false);
        var logContext = new LogContext("[transactions] ");
        Timer timer = new SystemTimerReaper(NAME + "-timer", new SystemTimer(NAME + "-timer"));
        runtime =
                new CoordinatorRuntime.Builder<TransactionShard, CoordinatorRecord>()
                        .withLogPrefix("transactions")
                        .withLogContext(logContext)
                        .withTime(time)
                        .withTimer(timer)
                        .withEventProcessor(
                                new MultiThreadedEventProcessor(
                                        logContext, NAME + "-", 1, time, runtimeMetrics))
                        .withPartitionWriter(writer)
                        .withLoader(new LogCoordinatorLoader(log, serde, scheduler, clock))
                        .withCoordinatorShardBuilderSupplier(TransactionShard.Builder::new)
                        .withWriteTimeout(WRITE_TIMEOUT)
                        .withCoordinatorRuntimeMetrics(runtimeMetrics)
                        .withCoordinatorMetrics(new NoShardMetrics())
                        .withSerializer(serde)
                        .withExecutorService(ImmediateEventExecutor.INSTANCE) // no shard uses it
                        .withCachedBufferMaxBytesSupplier(() -> CACHED_BUFFER_BYTES)
                        .build();
    }

    int partitions() {
        return epochs.length();
    }

    /** Returns the partition that stores a transactional id, computed as in Kafka. */
    int partitionFor(String id) {
        return Utils.abs(id.hashCode()) % partitions();
    }

    /** The coordinator epoch of a partition, or {@link #NOT_LEADING}. */
    int epoch(int partition) {
        return epochs.get(partition);
    }

    /**
     * Schedules a write operation. The future fails with a Kafka exception, for example while the
     * partition is loading or this node is not its leader.
     */
    <T> CompletableFuture<T> write(
            int partition,
            Function<TransactionShard, CoordinatorResult<T, CoordinatorRecord>> operation) {
        return runtime.scheduleWriteOperation("transaction", named(partition), operation::apply);
    }

    /** Like {@link #write}, but for a read-only operation. */
    <T> CompletableFuture<T> read(int partition, Function<TransactionShard, T> operation) {
        return write(
                partition, shard -> new CoordinatorResult<>(List.of(), operation.apply(shard)));
    }

    /**
     * Returns the states that match {@code wanted} in all partitions that this node leads, by
     * transactional id.
     */
    CompletableFuture<Map<String, TxnTransitMetadata>> select(
            Predicate<TxnTransitMetadata> wanted) {
        Map<String, TxnTransitMetadata> found = new ConcurrentHashMap<>();
        Function<TransactionShard, Boolean> collect =
                shard -> {
                    shard.states()
                            .forEach(
                                    (id, state) -> {
                                        if (wanted.test(state)) {
                                            found.put(id, state);
                                        }
                                    });
                    return true;
                };
        return CompletableFuture.allOf(
                        IntStream.range(0, partitions())
                                .filter(it -> epoch(it) != NOT_LEADING)
                                .mapToObj(it -> read(it, collect))
                                .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> found);
    }

    @Override
    public void onElection(int partition, int leaderEpoch) {
        writer.lead(partition, leaderEpoch);
        epochs.set(partition, leaderEpoch);
        runtime.scheduleLoadOperation(named(partition), leaderEpoch);
    }

    @Override
    public void onResignation(int partition) {
        writer.resign(partition);
        epochs.set(partition, NOT_LEADING);
        runtime.scheduleUnloadOperation(named(partition), OptionalInt.empty());
    }

    private static TopicPartition named(int partition) {
        return new TopicPartition(TransactionCoordinators.STATE_TOPIC, partition);
    }

    @Override
    public void close() {
        for (int i = 0; i < epochs.length(); i++) {
            epochs.set(i, NOT_LEADING);
        }
        Utils.closeQuietly(runtime, "transaction runtime");
        metrics.close();
    }

    /** A no-op implementation; {@link TransactionMetrics} provides the transaction metrics. */
    private static final class NoShardMetrics extends CoordinatorMetrics {
        @Override
        public CoordinatorMetricsShard newMetricsShard(
                SnapshotRegistry snapshots, TopicPartition partition) {
            throw new UnsupportedOperationException("transaction shards do not support metrics");
        }

        @Override
        public void activateMetricsShard(CoordinatorMetricsShard shard) {}

        @Override
        public void deactivateMetricsShard(CoordinatorMetricsShard shard) {}

        @Override
        public void onUpdateLastCommittedOffset(TopicPartition partition, long offset) {}
    }
}
