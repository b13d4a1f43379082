// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.protocol.Audit;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Wraps an administrative handler and delays its response until the changes and authorization
 * failures are in the audit log.
 */
record AuditedHandler<Q extends ApiMessage>(Audit audit, RequestHandler<Q> handler)
        implements RequestHandler<Q> {
    /** A constant set would load all of Kafka's exception classes when the broker starts. */
    private static boolean isDenied(Errors error) {
        return error == Errors.TOPIC_AUTHORIZATION_FAILED
                || error == Errors.GROUP_AUTHORIZATION_FAILED
                || error == Errors.CLUSTER_AUTHORIZATION_FAILED;
    }

    @Override
    public void handle(Request<Q> request) {
        Identity who = request.connection().identity();
        request.beforeAnswer(answer -> record(audit, who, request.message(), answer));
        handler.handle(request);
    }

    /** Completes once the outcome of a request is in the audit log. */
    static CompletionStage<Void> record(
            Audit audit, Identity who, ApiMessage asked, ApiMessage answer) {
        String action = ApiKeys.forId(asked.apiKey()).name;
        return CompletableFuture.allOf(
                AdminOutcome.of(asked, answer).stream()
                        .filter(it -> it.error() == Errors.NONE || isDenied(it.error()))
                        .map(
                                it ->
                                        new Audit.Change(
                                                who.principal(),
                                                who.host(),
                                                "kafka",
                                                action,
                                                it.resource(),
                                                it.details(),
                                                it.error() == Errors.NONE))
                        .map(change -> audit.record(change).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }
}
