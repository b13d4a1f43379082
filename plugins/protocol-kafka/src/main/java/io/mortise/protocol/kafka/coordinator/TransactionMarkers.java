// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.mapping.RefusalErrors;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Scheduler;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Writes transaction markers to one tenant's partitions, including those of the offsets topic.
 * Thread-safe.
 */
final class TransactionMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionMarkers.class);
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TenantId tenant;
    private final Topics topics;
    private final GroupCoordinators groups;
    private final TransactionDelays delays;
    private final Scheduler scheduler;

    TransactionMarkers(
            TenantId tenant,
            Topics topics,
            GroupCoordinators groups,
            TransactionDelays delays,
            Scheduler scheduler) {
        this.tenant = tenant;
        this.topics = topics;
        this.groups = groups;
        this.delays = delays;
        this.scheduler = scheduler;
    }

    /**
     * Writes a marker, retrying until it is durable or unnecessary because the partition was
     * deleted or has a later epoch. Then decides the transaction's delayed records in the
     * partition, also with retries. Fails with NOT_COORDINATOR when {@code wanted} returns false.
     */
    CompletableFuture<Void> deliver(TopicPartition to, TransactionEnd end, BooleanSupplier wanted) {
        return new Delivery(to, end, wanted, () -> write(to, end))
                .start()
                .thenCompose(_ -> new Delivery(to, end, wanted, () -> toDelays(to, end)).start());
    }

    private CompletableFuture<Errors> toDelays(TopicPartition to, TransactionEnd end) {
        return delays.end(tenant, to, end)
                .handle((_, thrown) -> thrown == null ? Errors.NONE : Errors.KAFKA_STORAGE_ERROR);
    }

    private final class Delivery implements Runnable {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private final TopicPartition to;
        private final TransactionEnd end;
        private final BooleanSupplier wanted;
        private final Supplier<CompletableFuture<Errors>> attempt;
        private long pauseNanos = FIRST_RETRY_NANOS;

        Delivery(
                TopicPartition to,
                TransactionEnd end,
                BooleanSupplier wanted,
                Supplier<CompletableFuture<Errors>> attempt) {
            this.to = to;
            this.end = end;
            this.wanted = wanted;
            this.attempt = attempt;
        }

        CompletableFuture<Void> start() {
            run();
            return done;
        }

        @Override
        public void run() {
            if (wanted.getAsBoolean()) {
                var _ = attempt.get().thenAccept(this::written);
            } else {
                done.completeExceptionally(Errors.NOT_COORDINATOR.exception());
            }
        }

        private void written(Errors error) {
            switch (error) {
                case NONE, UNKNOWN_TOPIC_OR_PARTITION -> done.complete(null);
                case INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED -> {
                    LOG.warn(
                            "Partition {} rejected the transaction marker of producer {} with epoch"
                                    + " {}; skipping the marker: {}",
                            to,
                            end.producerId(),
                            end.producerEpoch(),
                            error);
                    done.complete(null);
                }
                default -> retry(error);
            }
        }

        private void retry(Errors error) {
            long pause = pauseNanos;
            pauseNanos = Math.min(2 * pause, LONGEST_RETRY_NANOS);
            if (pause < LONGEST_RETRY_NANOS && pauseNanos == LONGEST_RETRY_NANOS) {
                LOG.warn(
                        "Cannot complete the transaction of producer {} in partition {}: {}; "
                                + "retrying without further log messages",
                        end.producerId(),
                        to,
                        error);
            }
            scheduler.schedule(this, pause);
        }
    }

    /**
     * Makes one attempt to write a marker. An error is returned as the result; the future never
     * fails.
     */
    CompletableFuture<Errors> write(TopicPartition to, TransactionEnd end) {
        Topic topic = topics.find(tenant, to.topic());
        if (topic == null || to.partition() >= topic.partitionCount()) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (to.topic().equals(GroupCoordinators.OFFSETS_TOPIC)) {
            return toGroups(to, end);
        }
        Partition partition = topic.partition(to.partition());
        if (partition == null) {
            return CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        var written = new CompletableFuture<Errors>();
        Partition.AppendCallback told =
                refusal ->
                        written.complete(refusal == null ? Errors.NONE : RefusalErrors.of(refusal));
        Refusal refusal =
                partition.endTransaction(end, -1, AckLevel.DURABLE, Runnable::run, told).refusal();
        if (refusal != null) {
            told.completed(refusal);
        }
        return written;
    }

    /**
     * Writes a marker through the group coordinator, which must also update its pending offsets.
     */
    private CompletableFuture<Errors> toGroups(TopicPartition to, TransactionEnd end) {
        Groups coordinator = groups.find(tenant);
        return coordinator == null
                ? CompletableFuture.completedFuture(Errors.COORDINATOR_NOT_AVAILABLE)
                : coordinator
                        .completeTransaction(to, end)
                        .handle(
                                (_, thrown) ->
                                        thrown == null ? Errors.NONE : Errors.forException(thrown));
    }
}
