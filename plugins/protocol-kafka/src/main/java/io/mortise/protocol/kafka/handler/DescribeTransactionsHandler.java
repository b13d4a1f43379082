// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.Transactions;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

import java.util.concurrent.CompletableFuture;

/**
 * Handles DescribeTransactions (KIP-664), which returns the producer, state and partitions of
 * transactional ids.
 */
record DescribeTransactionsHandler(TransactionCalls calls)
        implements RequestHandler<DescribeTransactionsRequestData> {
    @Override
    public void handle(Request<DescribeTransactionsRequestData> request) {
        var states =
                request.message().transactionalIds().stream()
                        .distinct()
                        .map(id -> describe(request, id))
                        .toList();
        var _ =
                CompletableFuture.allOf(states.toArray(CompletableFuture<?>[]::new))
                        .thenRun(
                                () ->
                                        request.respond(
                                                new DescribeTransactionsResponseData()
                                                        .setTransactionStates(
                                                                states.stream()
                                                                        .map(
                                                                                CompletableFuture
                                                                                        ::join)
                                                                        .toList())));
    }

    private CompletableFuture<TransactionState> describe(Request<?> request, String id) {
        Identity client = request.connection().identity();
        if (!Access.describeTransaction(client, id)) {
            return CompletableFuture.completedFuture(
                    failed(id, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (!calls.used(request)) {
            return CompletableFuture.completedFuture(failed(id, Errors.TRANSACTIONAL_ID_NOT_FOUND));
        }
        return calls.coordinator(request)
                .thenCompose(
                        it -> it.listing().describe(id, topic -> Access.seesTopic(client, topic)))
                .exceptionally(thrown -> failed(id, Transactions.errorOf(thrown)));
    }

    private static TransactionState failed(String id, Errors error) {
        return new TransactionState().setTransactionalId(id).setErrorCode(error.code());
    }
}
