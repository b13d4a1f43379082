// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.ProduceRequestData;

/** Handles Produce, which appends record batches without re-encoding them. */
public final class ProduceHandler implements RequestHandler<ProduceRequestData> {
    private final Services services;
    private final TransactionCalls transactions;

    ProduceHandler(Services services, TransactionCalls transactions) {
        this.services = services;
        this.transactions = transactions;
    }

    @Override
    public void handle(Request<ProduceRequestData> request) {
        if (request.message().transactionalId() == null) {
            new ProduceOperation(services, request, null).appendRest();
        } else {
            TransactionalProduce.start(services, transactions, request);
        }
    }
}
