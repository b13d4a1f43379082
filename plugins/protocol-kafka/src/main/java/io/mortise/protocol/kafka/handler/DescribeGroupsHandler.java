// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;

/**
 * Handles the describe request for one type of group. Authorization is checked for each group
 * separately.
 */
final class DescribeGroupsHandler<Q extends ApiMessage, D> extends GroupHandler<Q> {
    private final GroupKind<Q, D> kind;

    DescribeGroupsHandler(GroupCoordinators coordinators, GroupKind<Q, D> kind) {
        super(coordinators);
        this.kind = kind;
    }

    @Override
    void handle(Request<Q> request, Groups groups) {
        Identity client = request.connection().identity();
        List<String> allowed = new ArrayList<>();
        List<D> answers = new ArrayList<>();
        for (String id : kind.groupIds().apply(request.message())) {
            if (Access.describeGroup(client, id)) {
                allowed.add(id);
            } else {
                answers.add(kind.failure().of(id, Errors.GROUP_AUTHORIZATION_FAILED, null));
            }
        }
        respond(
                request,
                kind.lookup()
                        .describe(groups, client(request), allowed)
                        .thenApply(
                                described -> {
                                    for (D group : described) {
                                        answers.add(shown(client, request.message(), group));
                                    }
                                    return kind.response().apply(answers);
                                }));
    }

    private D shown(Identity client, Q asked, D group) {
        String id = kind.id().apply(group);
        if (!kind.topics().apply(group).allMatch(it -> Access.seesTopic(client, it))) {
            String why = "the group uses a topic that the client may not describe";
            return kind.failure().of(id, Errors.TOPIC_AUTHORIZATION_FAILED, why);
        }
        if (kind.asksForOperations().test(asked)) {
            kind.setOperations().accept(group, Access.operations(client, ResourceType.GROUP, id));
        }
        return group;
    }

    @Override
    ApiMessage failed(Request<Q> request, Errors error) {
        List<D> answers = new ArrayList<>();
        for (String id : kind.groupIds().apply(request.message())) {
            answers.add(kind.failure().of(id, error, null));
        }
        return kind.response().apply(answers);
    }
}
