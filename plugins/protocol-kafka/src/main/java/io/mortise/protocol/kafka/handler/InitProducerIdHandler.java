// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.coordinator.Transactions.Outcome;
import io.mortise.protocol.kafka.mapping.RefusalErrors;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

import java.util.concurrent.CompletableFuture;

/**
 * Handles InitProducerId, which assigns a producer id and epoch. For a transactional id, this
 * fences the previous producer.
 */
final class InitProducerIdHandler implements RequestHandler<InitProducerIdRequestData> {
    private static final int WITH_FENCED = 4;

    private final TransactionCalls calls;

    InitProducerIdHandler(TransactionCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request<InitProducerIdRequestData> request) {
        CompletableFuture<Outcome> outcome =
                request.message().transactionalId() == null ? idempotent() : transactional(request);
        var _ =
                outcome.thenAccept(
                        it ->
                                request.respond(
                                        new InitProducerIdResponseData()
                                                .setErrorCode(
                                                        TransactionCalls.known(
                                                                        it.error(),
                                                                        request,
                                                                        WITH_FENCED)
                                                                .code())
                                                .setProducerId(it.producerId())
                                                .setProducerEpoch(it.producerEpoch())));
    }

    private CompletableFuture<Outcome> idempotent() {
        return calls.coordinators()
                .producerIds()
                .take()
                .thenApply(id -> new Outcome(Errors.NONE, id, (short) 0))
                .exceptionally(failure -> Outcome.failed(retriable(failure)));
    }

    private static Errors retriable(Throwable failure) {
        Errors error = RefusalErrors.of(failure);
        return error == Errors.NOT_CONTROLLER ? Errors.COORDINATOR_LOAD_IN_PROGRESS : error;
    }

    private CompletableFuture<Outcome> transactional(Request<InitProducerIdRequestData> request) {
        InitProducerIdRequestData asked = request.message();
        var producer =
                new TransactionalProducer(
                        asked.transactionalId(), asked.producerId(), asked.producerEpoch());
        return calls.call(
                request,
                asked.transactionalId(),
                it -> it.init(producer, asked.transactionTimeoutMs()));
    }
}
