// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Broker;

import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;

/**
 * Handles FindCoordinator. This node coordinates all groups and transactional ids. The response
 * waits briefly for a group coordinator that is starting, because librdkafka would retry only after
 * a second.
 */
public final class FindCoordinatorHandler implements RequestHandler<FindCoordinatorRequestData> {
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final short WITH_KEYS = 4;
    private static final long START_WAIT_MILLIS = 2_000;

    private final Services services;
    private final GroupCoordinators coordinators;

    public FindCoordinatorHandler(Services services, GroupCoordinators coordinators) {
        this.services = services;
        this.coordinators = coordinators;
    }

    @Override
    public void handle(Request<FindCoordinatorRequestData> request) {
        List<Coordinator> found = findAll(request);
        if (found.stream()
                .noneMatch(it -> it.errorCode() == Errors.COORDINATOR_NOT_AVAILABLE.code())) {
            respond(request, found);
            return;
        }
        request.continueAfter(
                coordinators.startEnded(Services.tenant(request.connection())),
                START_WAIT_MILLIS,
                () -> respond(request, findAll(request)));
    }

    private List<Coordinator> findAll(Request<FindCoordinatorRequestData> request) {
        FindCoordinatorRequestData asked = request.message();
        List<String> keys =
                request.version() >= WITH_KEYS ? asked.coordinatorKeys() : List.of(asked.key());
        return keys.stream().map(key -> find(request, key)).toList();
    }

    private static void respond(
            Request<FindCoordinatorRequestData> request, List<Coordinator> all) {
        if (request.version() >= WITH_KEYS) {
            request.respond(new FindCoordinatorResponseData().setCoordinators(all));
            return;
        }
        Coordinator found = all.getFirst();
        request.respond(
                new FindCoordinatorResponseData()
                        .setErrorCode(found.errorCode())
                        .setErrorMessage(found.errorMessage())
                        .setNodeId(found.nodeId())
                        .setHost(found.host())
                        .setPort(found.port()));
    }

    private Coordinator find(Request<FindCoordinatorRequestData> request, String key) {
        if (request.message().keyType() == TRANSACTION) {
            return Access.describeTransaction(request.connection().identity(), key)
                    ? here(request, key)
                    : failed(key, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
        }
        if (request.message().keyType() != GROUP) {
            return failed(
                    key,
                    Errors.INVALID_REQUEST,
                    "only groups and transactional ids have coordinators");
        }
        if (!Access.describeGroup(request.connection().identity(), key)) {
            return failed(key, Errors.GROUP_AUTHORIZATION_FAILED, null);
        }
        if (coordinators.find(Services.tenant(request.connection())) == null) {
            return failed(key, Errors.COORDINATOR_NOT_AVAILABLE, null);
        }
        return here(request, key);
    }

    private Coordinator here(Request<?> request, String key) {
        Broker.Node self =
                AdvertisedCluster.of(request.connection(), services.broker()).coordinator(key);
        Broker.Endpoint endpoint = Brokers.endpoint(request.connection(), self);
        return new Coordinator()
                .setKey(key)
                .setNodeId(self.id())
                .setHost(endpoint.host())
                .setPort(endpoint.port());
    }

    private static Coordinator failed(
            String key, Errors error, @org.jspecify.annotations.Nullable String message) {
        return new Coordinator()
                .setKey(key)
                .setErrorCode(error.code())
                .setErrorMessage(message == null ? error.message() : message)
                .setNodeId(-1)
                .setHost("")
                .setPort(-1);
    }
}
