// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Handles Heartbeat, which keeps a member of a classic group alive. */
public final class HeartbeatHandler extends GroupHandler<HeartbeatRequestData> {
    public HeartbeatHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    void handle(Request<HeartbeatRequestData> request, Groups groups) {
        HeartbeatRequestData asked = request.message();
        if (!Access.group(request.connection().identity(), Operation.READ, asked.groupId())) {
            // Clients keep fetching after an authorization error. An unknown member gives up its
            // partitions, and gets the authorization error when it tries to rejoin.
            boolean wasMember = request.connection().notes().leaveGroup(asked.groupId());
            Errors error = wasMember ? Errors.UNKNOWN_MEMBER_ID : Errors.GROUP_AUTHORIZATION_FAILED;
            request.respond(failed(request, error));
        } else {
            request.connection().notes().group(asked.groupId());
            respond(request, groups.heartbeat(client(request), asked));
        }
    }

    @Override
    ApiMessage failed(Request<HeartbeatRequestData> request, Errors error) {
        return new HeartbeatResponseData().setErrorCode(error.code());
    }
}
