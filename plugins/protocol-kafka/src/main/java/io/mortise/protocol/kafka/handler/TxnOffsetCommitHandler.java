// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.coordinator.WriteGate;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Handles TxnOffsetCommit, which commits offsets in a transaction. The group coordinator fences
 * stale members (KIP-447).
 */
final class TxnOffsetCommitHandler extends GroupHandler<TxnOffsetCommitRequestData> {
    private static final int WITH_ABORTABLE = 4;
    private static final int ENLISTS = 5;

    private final Services services;
    private final TransactionCalls calls;

    TxnOffsetCommitHandler(Services services, GroupCoordinators groups, TransactionCalls calls) {
        super(groups);
        this.services = services;
        this.calls = calls;
    }

    @Override
    void handle(Request<TxnOffsetCommitRequestData> request, Groups groups) {
        TxnOffsetCommitRequestData asked = request.message();
        if (!Access.group(request.connection().identity(), Operation.READ, asked.groupId())) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
            return;
        }
        var answer = TxnOffsetCommitResponse.newBuilder(/* useTopicIds= */ false);
        List<TxnOffsetCommitRequestTopic> known =
                asked.topics().stream()
                        .map(it -> known(request, it, answer))
                        .filter(it -> !it.partitions().isEmpty())
                        .toList();
        if (known.isEmpty()) {
            request.respond(answer.build().data());
        } else {
            respond(
                    request,
                    commit(request, groups, asked.duplicate().setTopics(known))
                            .thenApply(it -> answer.merge(it).build().data()));
        }
    }

    /**
     * Returns the partitions that exist and that the client may read, and adds errors for the
     * others to the response.
     */
    private TxnOffsetCommitRequestTopic known(
            Request<?> request,
            TxnOffsetCommitRequestTopic asked,
            TxnOffsetCommitResponse.Builder answer) {
        Topic topic = services.find(request.connection(), asked.name());
        boolean allowed =
                Access.topic(request.connection().identity(), Operation.READ, asked.name());
        var known = new TxnOffsetCommitRequestTopic().setName(asked.name());
        for (var partition : asked.partitions()) {
            int index = partition.partitionIndex();
            if (allowed && topic != null && index >= 0 && index < topic.partitionCount()) {
                known.partitions().add(partition);
            } else {
                answer.addPartition(
                        Uuid.ZERO_UUID,
                        asked.name(),
                        index,
                        allowed
                                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                : Errors.TOPIC_AUTHORIZATION_FAILED);
            }
        }
        return known;
    }

    private CompletableFuture<TxnOffsetCommitResponseData> commit(
            Request<?> request, Groups groups, TxnOffsetCommitRequestData offsets) {
        var producer =
                new TransactionalProducer(
                        offsets.transactionalId(), offsets.producerId(), offsets.producerEpoch());
        var partition =
                new TopicPartition(Services.OFFSETS_TOPIC, groups.partitionFor(offsets.groupId()));
        var client = client(request);
        return calls.admit(request, producer, List.of(partition), request.version() >= ENLISTS)
                .thenCompose(
                        admission -> {
                            WriteGate gate = admission.gate();
                            if (gate == null) {
                                Errors error =
                                        TransactionCalls.ofWrite(
                                                admission.error(),
                                                request.version(),
                                                WITH_ABORTABLE,
                                                Errors.COORDINATOR_NOT_AVAILABLE);
                                return CompletableFuture.completedFuture(
                                        TxnOffsetCommitRequest.getErrorResponse(offsets, error));
                            }
                            return groups.commitTransactionalOffsets(client, offsets)
                                    .whenComplete((_, _) -> gate.leave());
                        });
    }

    @Override
    ApiMessage failed(Request<TxnOffsetCommitRequestData> request, Errors error) {
        return TxnOffsetCommitRequest.getErrorResponse(request.message(), error);
    }
}
