// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.TransactionCoordinators;
import io.mortise.protocol.kafka.coordinator.TransactionalProducer;
import io.mortise.protocol.kafka.coordinator.Transactions;
import io.mortise.protocol.kafka.coordinator.Transactions.Admission;
import io.mortise.protocol.kafka.coordinator.Transactions.Outcome;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.TenantId;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Shared logic for transactional requests: authorizes the transactional id and calls the tenant's
 * coordinator.
 */
record TransactionCalls(TransactionCoordinators coordinators) {
    /**
     * Calls the tenant's coordinator if the client may use the transactional id. The future never
     * fails.
     */
    CompletableFuture<Outcome> call(
            Request<?> request,
            String id,
            Function<Transactions, CompletableFuture<Outcome>> call) {
        return Access.writeTransaction(request.connection().identity(), id)
                ? callAllowed(request, call)
                : CompletableFuture.completedFuture(
                        Outcome.failed(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    }

    /** Like {@link #call}, for callers that have already checked authorization. */
    CompletableFuture<Outcome> callAllowed(
            Request<?> request, Function<Transactions, CompletableFuture<Outcome>> call) {
        return coordinator(request)
                .thenCompose(call)
                .exceptionally(thrown -> Outcome.failed(Transactions.errorOf(thrown)));
    }

    /**
     * Calls {@link Transactions#admit} if the client may use the transactional id. The future never
     * fails, and is already complete if the partitions are known to belong to the transaction.
     */
    CompletableFuture<Admission> admit(
            Request<?> request,
            TransactionalProducer producer,
            Collection<TopicPartition> partitions,
            boolean enlist) {
        return admit(
                Services.tenant(request.connection()),
                Access.writeTransaction(
                        request.connection().identity(), producer.transactionalId()),
                producer,
                partitions,
                enlist);
    }

    CompletableFuture<Admission> admit(
            TenantId tenant,
            boolean allowed,
            TransactionalProducer producer,
            Collection<TopicPartition> partitions,
            boolean enlist) {
        if (!allowed) {
            return CompletableFuture.completedFuture(
                    new Admission(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null));
        }
        return coordinators
                .of(tenant)
                .thenCompose(it -> it.admit(producer, partitions, enlist))
                .exceptionally(thrown -> new Admission(Transactions.errorOf(thrown), null));
    }

    /** Returns the coordinator of the client's tenant, starting it if necessary. */
    CompletableFuture<Transactions> coordinator(Request<?> request) {
        return coordinators.of(Services.tenant(request.connection()));
    }

    /** Returns true if the tenant has ever had a transactional producer. */
    boolean used(Request<?> request) {
        return coordinators.exists(Services.tenant(request.connection()));
    }

    /**
     * Maps an error to one that the request's version supports.
     *
     * @param fencedFrom first version with PRODUCER_FENCED (KIP-588)
     */
    static Errors known(Errors error, Request<?> request, int fencedFrom) {
        return error == Errors.PRODUCER_FENCED && request.version() < fencedFrom
                ? Errors.INVALID_PRODUCER_EPOCH
                : error;
    }

    /**
     * Maps a coordinator error to the error for Produce or TxnOffsetCommit.
     *
     * @param abortableFrom the first version with TRANSACTION_ABORTABLE (KIP-890)
     * @param later the error that makes the client retry this request
     */
    static Errors ofWrite(Errors error, short version, int abortableFrom, Errors later) {
        return switch (error) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case TRANSACTION_ABORTABLE ->
                    version < abortableFrom ? Errors.INVALID_TXN_STATE : error;
            case CONCURRENT_TRANSACTIONS,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR ->
                    later;
            default -> error;
        };
    }
}
