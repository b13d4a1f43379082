// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;

/**
 * Handles AddOffsetsToTxn, which adds the partition that stores a group's offsets to a transaction.
 */
final class AddOffsetsToTxnHandler extends GroupHandler<AddOffsetsToTxnRequestData> {
    private static final int WITH_FENCED = 2;

    private final TransactionCalls calls;

    AddOffsetsToTxnHandler(GroupCoordinators groups, TransactionCalls calls) {
        super(groups);
        this.calls = calls;
    }

    @Override
    void handle(Request<AddOffsetsToTxnRequestData> request, Groups groups) {
        AddOffsetsToTxnRequestData asked = request.message();
        if (!Access.group(request.connection().identity(), Operation.READ, asked.groupId())) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
            return;
        }
        var producer =
                new TransactionalProducer(
                        asked.transactionalId(), asked.producerId(), asked.producerEpoch());
        var offsets =
                new TopicPartition(Services.OFFSETS_TOPIC, groups.partitionFor(asked.groupId()));
        respond(
                request,
                calls.call(
                                request,
                                asked.transactionalId(),
                                it -> it.enlist(producer, List.of(offsets)))
                        .thenApply(outcome -> failed(request, outcome.error())));
    }

    @Override
    ApiMessage failed(Request<AddOffsetsToTxnRequestData> request, Errors error) {
        return new AddOffsetsToTxnResponseData()
                .setErrorCode(TransactionCalls.known(error, request, WITH_FENCED).code());
    }
}
