// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Describes groups of one kind: those that the client may not see are refused one by one.
 *
 * @param <D> what is said of one group
 */
abstract class GroupDescriptionHandler<Q extends ApiMessage, D> extends GroupHandler<Q> {
    GroupDescriptionHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    abstract List<String> groupIds(Q asked);

    abstract CompletableFuture<List<D>> describe(
            Groups groups, GroupClient client, List<String> groupIds);

    abstract boolean asksForOperations(Q asked);

    abstract String id(D group);

    /** The topics that a description names: the client has to be allowed to see them all. */
    abstract Stream<String> topics(D group);

    abstract D withOperations(D group, int operations);

    abstract D failed(String groupId, Errors error, @Nullable String message);

    abstract ApiMessage response(List<D> described);

    @Override
    final void handle(Request<Q> request, Groups groups) {
        Identity client = request.connection().identity();
        List<String> allowed = new ArrayList<>();
        List<D> answers = new ArrayList<>();
        for (String id : groupIds(request.message())) {
            if (Access.describeGroup(client, id)) {
                allowed.add(id);
            } else {
                answers.add(failed(id, Errors.GROUP_AUTHORIZATION_FAILED, null));
            }
        }
        respond(
                request,
                describe(groups, client(request), allowed)
                        .thenApply(
                                described -> {
                                    for (D group : described) {
                                        answers.add(shown(client, request.message(), group));
                                    }
                                    return response(answers);
                                }));
    }

    private D shown(Identity client, Q asked, D group) {
        if (!topics(group).allMatch(it -> Access.seesTopic(client, it))) {
            return failed(
                    id(group),
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "the group uses a topic that the client may not describe");
        }
        return asksForOperations(asked)
                ? withOperations(group, Access.operations(client, ResourceType.GROUP, id(group)))
                : group;
    }

    @Override
    final ApiMessage failed(Request<Q> request, Errors error) {
        List<D> answers = new ArrayList<>();
        for (String id : groupIds(request.message())) {
            answers.add(failed(id, error, null));
        }
        return response(answers);
    }
}
