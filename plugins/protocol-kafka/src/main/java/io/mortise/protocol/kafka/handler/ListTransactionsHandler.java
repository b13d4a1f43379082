// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionListing;
import io.mortise.protocol.kafka.coordinator.Transactions;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Handles ListTransactions (KIP-664), which lists the matching transactional ids that the client
 * may describe. Like groups, they are listed by the active node only.
 */
record ListTransactionsHandler(Services services, TransactionCalls calls)
        implements RequestHandler<ListTransactionsRequestData> {
    @Override
    public void handle(Request<ListTransactionsRequestData> request) {
        ListTransactionsRequestData asked = request.message();
        Identity client = request.connection().identity();
        Executor aside = services.scheduler()::execute;
        CompletableFuture<ListTransactionsResponseData> listed =
                calls.used(request)
                                && !Brokers.addressesAnotherBroker(
                                        request.connection(), services.broker())
                        ? calls.coordinator(request)
                                .thenCompose(
                                        it ->
                                                it.listing()
                                                        .list(
                                                                asked,
                                                                id ->
                                                                        Access.seesTransaction(
                                                                                client, id),
                                                                aside))
                        : CompletableFuture.supplyAsync(
                                () -> TransactionListing.none(asked), aside);
        var _ =
                listed.exceptionally(
                                thrown ->
                                        new ListTransactionsResponseData()
                                                .setErrorCode(Transactions.errorOf(thrown).code()))
                        .thenAccept(request::respond);
    }
}
