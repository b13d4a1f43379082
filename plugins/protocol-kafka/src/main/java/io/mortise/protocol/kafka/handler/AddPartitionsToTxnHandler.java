// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Handles AddPartitionsToTxn, which adds partitions to a transaction atomically. From version 4, it
 * is an inter-broker request that covers several transactions and requires a cluster permission.
 */
record AddPartitionsToTxnHandler(Services services, TransactionCalls calls)
        implements RequestHandler<AddPartitionsToTxnRequestData> {
    private static final int WITH_FENCED = 2;
    private static final int OF_BROKERS = 4;

    @Override
    public void handle(Request<AddPartitionsToTxnRequestData> request) {
        var response = new AddPartitionsToTxnResponseData();
        if (request.version() < OF_BROKERS) {
            var _ =
                    add(request, ofClient(request.message()))
                            .thenAccept(
                                    it ->
                                            request.respond(
                                                    response.setResultsByTopicV3AndBelow(
                                                            it.topicResults())));
        } else if (Access.cluster(request.connection().identity(), Operation.CLUSTER_ACTION)) {
            var results =
                    request.message().transactions().stream().map(it -> add(request, it)).toList();
            var _ =
                    CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                            .thenRun(
                                    () -> {
                                        results.forEach(
                                                it ->
                                                        response.resultsByTransaction()
                                                                .add(it.join()));
                                        request.respond(response);
                                    });
        } else {
            request.respond(response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
        }
    }

    private static AddPartitionsToTxnTransaction ofClient(AddPartitionsToTxnRequestData asked) {
        return new AddPartitionsToTxnTransaction()
                .setTransactionalId(asked.v3AndBelowTransactionalId())
                .setProducerId(asked.v3AndBelowProducerId())
                .setProducerEpoch(asked.v3AndBelowProducerEpoch())
                .setTopics(asked.v3AndBelowTopics());
    }

    private CompletableFuture<AddPartitionsToTxnResult> add(
            Request<?> request, AddPartitionsToTxnTransaction asked) {
        String id = asked.transactionalId();
        boolean allowed =
                request.version() >= OF_BROKERS
                        || Access.writeTransaction(request.connection().identity(), id);
        Map<TopicPartition, Errors> errors = new HashMap<>();
        for (var topic : asked.topics()) {
            for (int index : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), index);
                errors.put(
                        partition,
                        allowed
                                ? check(request, partition)
                                : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            }
        }
        if (!allowed || errors.values().stream().anyMatch(it -> it != Errors.NONE)) {
            errors.replaceAll((_, it) -> it == Errors.NONE ? Errors.OPERATION_NOT_ATTEMPTED : it);
            return CompletableFuture.completedFuture(
                    AddPartitionsToTxnResponse.resultForTransaction(id, errors));
        }
        var producer = new TransactionalProducer(id, asked.producerId(), asked.producerEpoch());
        List<TopicPartition> partitions = List.copyOf(errors.keySet());
        return calls.callAllowed(
                        request,
                        it ->
                                asked.verifyOnly()
                                        ? it.verify(producer, partitions)
                                        : it.enlist(producer, partitions))
                .thenApply(
                        outcome -> {
                            errors.replaceAll(
                                    (_, _) ->
                                            TransactionCalls.known(
                                                    outcome.error(), request, WITH_FENCED));
                            return AddPartitionsToTxnResponse.resultForTransaction(id, errors);
                        });
    }

    private Errors check(Request<?> request, TopicPartition partition) {
        Topic topic = services.find(request.connection(), partition.topic());
        boolean allowed =
                request.version() >= OF_BROKERS
                        || Access.topic(
                                request.connection().identity(),
                                Operation.WRITE,
                                partition.topic());
        if (!allowed || (topic != null && topic.internal())) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        boolean exists =
                topic != null
                        && partition.partition() >= 0
                        && partition.partition() < topic.partitionCount();
        return exists ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
