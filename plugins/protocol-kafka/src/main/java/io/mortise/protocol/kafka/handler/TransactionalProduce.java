// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.mapping.DelayedBatch;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles a produce request with a transactional id. If a partition is new to the transaction, the
 * connection is paused until the coordinator responds, so that later requests cannot overtake this
 * one. Confined to the event loop.
 */
final class TransactionalProduce {

    private final Services services;
    private final TransactionCalls calls;
    private final Request<ProduceRequestData> request;
    final TransactionalWrite write;

    private TransactionalProduce(
            Services services, TransactionCalls calls, Request<ProduceRequestData> request) {
        this.services = services;
        this.calls = calls;
        this.request = request;
        this.write = new TransactionalWrite(request.message().transactionalId(), request.version());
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
            if (batch != null && data.index() >= 0 && data.index() < topic.partitionCount()) {

                write.add(topic, data.index(), batch);
            }
        }
    }

    private void enter() {
        Identity client = request.connection().identity();
        CompletableFuture<Void> admission =
                write.enter(
                        calls,
                        client.principal().tenant(),
                        () -> Access.writeTransaction(client, request.message().transactionalId()),
                        request.header().clientId(),
                        client.host());
        if (admission.isDone()) {
            append();
            return;
        }
        KafkaConnection connection = request.connection();
        connection.stall();
        var _ = admission.thenRun(() -> connection.loop().execute(this::resume));
    }

    private void resume() {
        KafkaConnection connection = request.connection();
        try {
            append();
        } catch (RuntimeException e) {
            connection.fail("internal error"); // closing also leaves the gate
            throw e;
        }
        connection.resume();
    }

    private void append() {
        if (request.connection().closed()) {
            write.leave();
        } else {
            request.onCancel(write::leave);
            new ProduceOperation(services, request, this).appendRest();
        }
    }

    /** Checks that the delayed records of a batch can be held until the transaction ends. */
    CompletionStage<HeldMessages.Admitted> admit(DelayedBatch batch) {
        return calls.coordinators().delays().admit(batch);
    }
}
