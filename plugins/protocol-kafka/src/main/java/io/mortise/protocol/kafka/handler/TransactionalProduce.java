// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.coordinator.Transactions.Admission;
import io.mortise.protocol.kafka.coordinator.WriteGate;
import io.mortise.protocol.kafka.mapping.DelayedBatch;
import io.mortise.protocol.kafka.mapping.ProducedBatch;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolTransactions.Owner;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The transactional state of one produce request, whose batches are appended inside the
 * transaction's {@link WriteGate}. If a partition is new to the transaction, the connection is
 * paused until the coordinator responds, so that later requests cannot overtake this one. Confined
 * to the event loop.
 */
final class TransactionalProduce {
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

    private final Services services;
    private final TransactionCalls calls;
    private final Request<ProduceRequestData> request;
    private final List<TopicPartition> partitions = new ArrayList<>();

    /** The producer of the first transactional batch, or null if no such batch can be appended. */
    private @Nullable TransactionalProducer producer;

    private Errors error = Errors.NONE;
    private @Nullable WriteGate gate;

    private TransactionalProduce(
            Services services, TransactionCalls calls, Request<ProduceRequestData> request) {
        this.services = services;
        this.calls = calls;
        this.request = request;
    }

    /** Handles a produce request that has a transactional id. */
    static void start(
            Services services, TransactionCalls calls, Request<ProduceRequestData> request) {
        var transaction = new TransactionalProduce(services, calls, request);
        request.message().topicData().forEach(transaction::note);
        transaction.enter();
    }

    /**
     * Collects the partitions whose transactional batches can be appended. Other batches are
     * checked later, in order.
     */
    private void note(ProduceRequestData.TopicProduceData asked) {
        Topic topic = services.find(request.connection(), asked.topicId(), asked.name());
        if (topic == null
                || topic.internal()
                || !request.connection()
                        .identity()
                        .may(Operation.WRITE, ResourceType.TOPIC, topic.name())) {
            return;
        }
        for (var data : asked.partitionData()) {
            ByteBuffer batch = data.records() instanceof MemoryRecords it ? it.buffer() : null;
            if (batch != null
                    && transactional(batch)
                    && data.index() >= 0
                    && data.index() < topic.partitionCount()) {
                partitions.add(new TopicPartition(topic.name(), data.index()));
                if (producer == null) {
                    int at = batch.position();
                    producer =
                            new TransactionalProducer(
                                    request.message().transactionalId(),
                                    BatchHeader.producerId(batch, at),
                                    BatchHeader.producerEpoch(batch, at));
                }
            }
        }
    }

    private static boolean transactional(ByteBuffer batch) {
        return batch.remaining() >= BatchHeader.SIZE
                && (BatchHeader.attributes(batch, batch.position()) & BatchHeader.TRANSACTIONAL)
                        != 0;
    }

    private void enter() {
        if (producer == null) {
            append(new Admission(Errors.NONE, null));
            return;
        }
        CompletableFuture<Admission> admission =
                calls.admit(request, producer, partitions, request.version() >= ENLISTS);
        if (admission.isDone()) {
            append(admission.join());
            return;
        }
        KafkaConnection connection = request.connection();
        connection.stall();
        var _ = admission.thenAccept(it -> connection.loop().execute(() -> resume(it)));
    }

    private void resume(Admission admission) {
        KafkaConnection connection = request.connection();
        try {
            append(admission);
        } catch (RuntimeException e) {
            connection.fail("internal error"); // closing also leaves the gate
            throw e;
        }
        connection.resume();
    }

    private void append(Admission admission) {
        error = admission.error();
        gate = admission.gate();
        if (gate != null) {
            gate.setOwner(
                    new Owner(
                            request.message().transactionalId(),
                            request.header().clientId(),
                            request.connection().identity().host()));
        }
        if (request.connection().closed()) {
            leave();
        } else {
            request.onCancel(this::leave);
            new ProduceOperation(services, request, this).appendRest();
        }
    }

    /**
     * Checks a well-formed batch against its transaction. Returns the error, or null if the batch
     * may be appended.
     *
     * @param of the request's transaction, or null if it has no transactional id
     */
    static ProducedBatch.@Nullable Fault validate(
            @Nullable TransactionalProduce of, Topic topic, int index, ByteBuffer batch) {
        if (!transactional(batch)) {
            return null;
        }
        return of == null ? WITHOUT_ID : of.validate(topic, index, batch);
    }

    private ProducedBatch.@Nullable Fault validate(Topic topic, int index, ByteBuffer batch) {
        if (error != Errors.NONE) {
            return new ProducedBatch.Fault(
                    TransactionCalls.ofWrite(
                            error, request, WITH_ABORTABLE, Errors.NOT_ENOUGH_REPLICAS),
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
                request.version() >= ENLISTS
                        && batch.getInt(batch.position() + BatchHeader.BASE_SEQUENCE) > 0
                        && !gate.hasWritten(topic.id(), index)
                        && isUnknown(producer.id(), topic.partition(index));
        return gap ? EARLIER_BATCHES_MISSING : null;
    }

    private static boolean isUnknown(long producerId, @Nullable Partition log) {
        return log != null && log.producers().stream().noneMatch(it -> it.id() == producerId);
    }

    /** Checks that the delayed records of a batch can be held until the transaction ends. */
    CompletionStage<HeldMessages.Admitted> admit(DelayedBatch batch) {
        return calls.coordinators().delays().admit(batch);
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
