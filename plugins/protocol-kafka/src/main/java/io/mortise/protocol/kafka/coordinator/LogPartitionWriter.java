// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.record.BatchHeader;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.zip.CRC32C;

/** Writes a coordinator's records to a {@link CoordinatorLog}. */
final class LogPartitionWriter implements PartitionWriter {
    private static final int NOT_LEADING = -1;

    static {
        // KafkaYammerMetrics adds a shutdown hook when it is loaded, which would leak this plugin's
        // class loader. Every coordinator creates its writer first, so hooks are disabled here.
        Exit.setShutdownHookAdder((name, hook) -> {});
    }

    private final CoordinatorLog log;
    private final AtomicIntegerArray tenures;
    private final LogConfig config;

    /**
     * Keyed by listener identity, because comparing Java records would leave their class in a JDK
     * cache that outlives this plugin.
     */
    private final Map<Listener, Registration> listeners = new ConcurrentHashMap<>();

    /** Starts the JVM's MBean server, the slowest step in the start of the first coordinator. */
    static void loadMetrics() {
        var _ = KafkaYammerMetrics.defaultRegistry();
    }

    LogPartitionWriter(CoordinatorLog log) {
        this.log = log;
        this.tenures = new AtomicIntegerArray(log.partitions());
        for (int i = 0; i < tenures.length(); i++) {
            resign(i);
        }
        this.config =
                new LogConfig(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, log.maxBatchBytes()));
    }

    /** Allows the coordinator to write to the partition with this leader epoch only. */
    void lead(int partition, int leaderEpoch) {
        tenures.set(partition, leaderEpoch);
    }

    /** Refuses all further writes to the partition, including those of operations in progress. */
    void resign(int partition) {
        tenures.set(partition, NOT_LEADING);
    }

    @Override
    public void registerListener(TopicPartition tp, Listener listener) {
        Registration registration =
                log.onHighWatermark(
                        tp.partition(), offset -> listener.onHighWatermarkUpdated(tp, offset));
        Registration earlier = listeners.put(listener, registration);
        if (earlier != null) {
            earlier.close();
        }
    }

    @Override
    public void deregisterListener(TopicPartition tp, Listener listener) {
        Registration registration = listeners.remove(listener);
        if (registration != null) {
            registration.close();
        }
    }

    @Override
    public LogConfig config(TopicPartition tp) {
        return config;
    }

    @Override
    public long append(
            TopicPartition tp,
            VerificationGuard verificationGuard,
            MemoryRecords records,
            short transactionVersion) {
        int tenure = tenures.get(tp.partition());
        if (tenure == NOT_LEADING) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception();
        }
        RecordBatch batch = records.firstBatch();
        if (batch.isControlBatch()) {
            return log.endTransaction(tp.partition(), tenure, end(batch, transactionVersion));
        }
        ByteBuffer bytes = records.buffer().slice();
        return log.append(
                tp.partition(), tenure, batch.isTransactional() ? unnumbered(bytes) : bytes);
    }

    private static TransactionEnd end(RecordBatch batch, short transactionVersion) {
        var marker = EndTransactionMarker.deserialize(batch.iterator().next());
        return new TransactionEnd(
                batch.producerId(),
                batch.producerEpoch(),
                marker.controlType() == ControlRecordType.COMMIT,
                marker.coordinatorEpoch(),
                transactionVersion);
    }

    /**
     * Clears the batch's sequence number. The runtime sets it to 0 in every batch, which the log
     * would treat as a duplicate.
     */
    private static ByteBuffer unnumbered(ByteBuffer batch) {
        batch.putInt(BatchHeader.BASE_SEQUENCE, RecordBatch.NO_SEQUENCE);
        var crc = new CRC32C();
        crc.update(batch.duplicate().position(BatchHeader.ATTRIBUTES));
        return batch.putInt(BatchHeader.CRC, (int) crc.getValue());
    }

    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition tp,
            String transactionalId,
            long producerId,
            short producerEpoch,
            int apiVersion) {
        // No verification is needed: a transactional offset commit is already inside its WriteGate.
        return CompletableFuture.completedFuture(VerificationGuard.SENTINEL);
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition tp, long deleteBeforeOffset) {
        return CompletableFuture.failedFuture(
                new UnsupportedVersionException(
                        "deleting coordinator records is not supported; only Kafka's share "
                                + "coordinator needs it"));
    }
}
