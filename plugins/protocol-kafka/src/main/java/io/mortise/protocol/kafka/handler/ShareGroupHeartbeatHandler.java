// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;
import java.util.Objects;

/** Handles ShareGroupHeartbeat, which maintains membership in share groups. */
final class ShareGroupHeartbeatHandler extends GroupHandler<ShareGroupHeartbeatRequestData> {
    ShareGroupHeartbeatHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    void handle(Request<ShareGroupHeartbeatRequestData> request, Groups groups) {
        ShareGroupHeartbeatRequestData asked = request.message();
        Identity client = request.connection().identity();
        List<String> topics = Objects.requireNonNullElse(asked.subscribedTopicNames(), List.of());
        if (!Access.group(client, Operation.READ, asked.groupId())) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
        } else if (!ShareSessionHandler.legalMember(asked.memberId())) {
            request.respond(failed(request, Errors.INVALID_REQUEST));
        } else if (!topics.stream().allMatch(it -> Access.describeTopic(client, it))) {
            request.respond(failed(request, Errors.TOPIC_AUTHORIZATION_FAILED));
        } else {
            request.connection().notes().group(asked.memberEpoch() < 0 ? "" : asked.groupId());
            respond(request, groups.share().heartbeat(client(request), asked));
        }
    }

    @Override
    ApiMessage failed(Request<ShareGroupHeartbeatRequestData> request, Errors error) {
        return new ShareGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
