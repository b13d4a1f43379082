// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.coordinator.WriteGate;
import io.mortise.protocol.kafka.mapping.ProducedBatch;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolTransactions.Owner;
import io.mortise.spi.record.BatchHeader;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The transactional batches of one produce request, which are appended inside their transaction's
 * {@link WriteGate}. Not thread-safe.
 */
final class TransactionalWrite {
    private static final int WITH_ABORTABLE = 11;
    private static final int ENLISTS = 12;

    private static final ProducedBatch.Fault WITHOUT_ID =
            new ProducedBatch.Fault(
                    Errors.INVALID_TXN_STATE,
                    "a transactional batch requires a transactional id in the produce "
                            + "request");

    private static final ProducedBatch.Fault EARLIER_BATCHES_MISSING =
            new ProducedBatch.Fault(
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    "the partition does not have the earlier batches of this transaction; the topic"
                            + " may have been deleted and created again");

    private final String transactionalId;
    private final short version;
    private final List<TopicPartition> partitions = new ArrayList<>();

    /** The producer of the first transactional batch, or null if no such batch can be appended. */
    private @Nullable TransactionalProducer producer;

    private Errors error = Errors.NONE;
    private @Nullable WriteGate gate;

    TransactionalWrite(String transactionalId, short version) {
        this.transactionalId = transactionalId;
        this.version = version;
    }

    /** Notes a batch for a partition to which the client may write. */
    void add(Topic topic, int index, ByteBuffer batch) {
        if (transactional(batch)) {
            partitions.add(new TopicPartition(topic.name(), index));
            if (producer == null) {
                producer =
                        new TransactionalProducer(
                                transactionalId,
                                BatchHeader.producerId(batch, batch.position()),
                                BatchHeader.producerEpoch(batch, batch.position()));
            }
        }
    }

    static boolean transactional(ByteBuffer batch) {
        return batch.remaining() >= BatchHeader.SIZE
                && (BatchHeader.attributes(batch, batch.position()) & BatchHeader.TRANSACTIONAL)
                        != 0;
    }

    /**
     * Enters the gate. The future never fails, and is already complete if the partitions are known
     * to belong to the transaction.
     *
     * @param allowed tells whether the client may use the transactional id
     */
    CompletableFuture<Void> enter(
            TransactionCalls calls,
            TenantId tenant,
            BooleanSupplier allowed,
            String clientId,
            String host) {
        if (producer == null) {
            return CompletableFuture.completedFuture(null);
        }
        return calls.admit(tenant, allowed.getAsBoolean(), producer, partitions, version >= ENLISTS)
                .thenAccept(
                        admission -> {
                            error = admission.error();
                            gate = admission.gate();
                            if (gate != null) {
                                gate.setOwner(new Owner(transactionalId, clientId, host));
                            }
                        });
    }

    /**
     * Checks a well-formed batch against its transaction. Returns the error, or null if the batch
     * may be appended.
     *
     * @param of the request's transaction, or null if it has no transactional id
     */
    static ProducedBatch.@Nullable Fault validate(
            @Nullable TransactionalWrite of, Topic topic, int index, ByteBuffer batch) {
        if (!transactional(batch)) {
            return null;
        }
        return of == null ? WITHOUT_ID : of.validate(topic, index, batch);
    }

    private ProducedBatch.@Nullable Fault validate(Topic topic, int index, ByteBuffer batch) {
        if (error != Errors.NONE) {
            return new ProducedBatch.Fault(
                    TransactionCalls.ofWrite(
                            error, version, WITH_ABORTABLE, Errors.NOT_ENOUGH_REPLICAS),
                    error == Errors.TRANSACTION_ABORTABLE
                            ? "the partition is not part of an open transaction of this producer"
                            : error.message());
        }
        if (gate == null
                || producer == null
                || !gate.admits(new TopicPartition(topic.name(), index))) {
            return new ProducedBatch.Fault(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "the partition was created after this request arrived");
        }
        boolean same =
                BatchHeader.producerId(batch, batch.position()) == producer.id()
                        && BatchHeader.producerEpoch(batch, batch.position()) == producer.epoch();
        if (!same) {
            return new ProducedBatch.Fault(
                    Errors.INVALID_PRODUCER_ID_MAPPING,
                    "all transactional batches of a request must have the same producer id "
                            + "and epoch");
        }
        // In version 2, each transaction starts at sequence 0 (KIP-890).
        boolean gap =
                version >= ENLISTS
                        && batch.getInt(batch.position() + BatchHeader.BASE_SEQUENCE) > 0
                        && !gate.hasWritten(topic.id(), index)
                        && isUnknown(producer.id(), topic.partition(index));
        return gap ? EARLIER_BATCHES_MISSING : null;
    }

    private static boolean isUnknown(long producerId, @Nullable Partition log) {
        return log != null && log.producers().stream().noneMatch(it -> it.id() == producerId);
    }

    /** Records that a partition has accepted a batch of this request. */
    void appended(Topic topic, int index) {
        if (gate != null) {
            gate.markWritten(topic.id(), index);
        }
    }

    /** Leaves the gate after the last append, so that markers can be written. */
    void leave() {
        WriteGate entered = gate;
        gate = null;
        if (entered != null) {
            entered.leave();
        }
    }
}
