// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;

/**
 * The base class for group request handlers. It looks up the coordinator of the client's tenant,
 * which may not have started yet.
 */
abstract class GroupHandler<Q extends ApiMessage> implements RequestHandler<Q> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupHandler.class);

    private final GroupCoordinators coordinators;

    GroupHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public final void handle(Request<Q> request) {
        Groups groups = coordinators.find(Services.tenant(request.connection()));
        if (groups == null) {
            request.respond(failed(request, Errors.COORDINATOR_NOT_AVAILABLE));
        } else {
            handle(request, groups);
        }
    }

    /** Authorizes the request, calls the coordinator and responds. */
    abstract void handle(Request<Q> request, Groups groups);

    /** Returns a response that contains only the error. */
    abstract ApiMessage failed(Request<Q> request, Errors error);

    /**
     * Responds when the coordinator's future completes. The coordinator reports errors in its
     * responses, and fails the future only while loading or out of memory. Any other failure is a
     * bug and is logged.
     */
    final void respond(Request<Q> request, CompletableFuture<? extends ApiMessage> answer) {
        answer.whenComplete(
                (body, thrown) -> {
                    if (thrown != null && !isExpected(Errors.maybeUnwrapException(thrown))) {
                        LOG.error(
                                "Unexpected error in the group coordinator while handling {}",
                                request.header(),
                                thrown);
                    }
                    request.respond(
                            thrown == null ? body : failed(request, Errors.forException(thrown)));
                });
    }

    private static boolean isExpected(Throwable failure) {
        return failure instanceof RetriableException
                || failure instanceof GroupMaxSizeReachedException
                || failure instanceof InvalidCommitOffsetSizeException;
    }

    static GroupClient client(Request<?> request) {
        Identity identity = request.connection().identity();
        InetAddress address = identity.remote().getAddress();
        return new GroupClient(
                request.header().clientId(),
                address == null ? InetAddress.getLoopbackAddress() : address,
                identity.principal().name(),
                request.header().apiKey(),
                request.version(),
                request.header().correlationId(),
                topic -> Access.seesTopic(identity, topic));
    }
}
