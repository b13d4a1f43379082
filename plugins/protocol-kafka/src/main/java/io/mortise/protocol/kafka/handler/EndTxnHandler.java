// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;

/** Handles EndTxn, which commits or aborts a transaction. */
record EndTxnHandler(TransactionCalls calls) implements RequestHandler<EndTxnRequestData> {
    private static final int WITH_FENCED = 2;
    private static final int RAISES_EPOCH = 5;

    @Override
    public void handle(Request<EndTxnRequestData> request) {
        EndTxnRequestData asked = request.message();
        var producer =
                new TransactionalProducer(
                        asked.transactionalId(), asked.producerId(), asked.producerEpoch());
        boolean raisesEpoch = request.version() >= RAISES_EPOCH;
        var _ =
                calls.call(
                                request,
                                asked.transactionalId(),
                                it -> it.end(producer, asked.committed(), raisesEpoch))
                        .thenAccept(
                                it ->
                                        request.respond(
                                                new EndTxnResponseData()
                                                        .setErrorCode(
                                                                TransactionCalls.known(
                                                                                it.error(),
                                                                                request,
                                                                                WITH_FENCED)
                                                                        .code())
                                                        .setProducerId(it.producerId())
                                                        .setProducerEpoch(it.producerEpoch())));
    }
}
