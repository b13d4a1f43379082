// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Handles DeleteShareGroupOffsets, which deletes an empty share group's offsets for topics. */
final class DeleteShareGroupOffsetsHandler
        extends GroupHandler<DeleteShareGroupOffsetsRequestData> {
    DeleteShareGroupOffsetsHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    void handle(Request<DeleteShareGroupOffsetsRequestData> request, Groups groups) {
        DeleteShareGroupOffsetsRequestData asked = request.message();
        Identity client = request.connection().identity();
        if (!Access.group(client, Operation.DELETE, asked.groupId())) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
            return;
        }
        var allowed = new DeleteShareGroupOffsetsRequestData().setGroupId(asked.groupId());
        List<DeleteShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
        for (var topic : asked.topics()) {
            if (Access.topic(client, Operation.READ, topic.topicName())) {
                allowed.topics().add(topic);
            } else {
                denied.add(
                        new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(topic.topicName())
                                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
            }
        }
        respond(
                request,
                groups.share()
                        .deleteOffsets(client(request), allowed)
                        .thenApply(
                                answer ->
                                        answer.setResponses(
                                                Stream.concat(
                                                                answer.responses().stream(),
                                                                denied.stream())
                                                        .toList())));
    }

    @Override
    ApiMessage failed(Request<DeleteShareGroupOffsetsRequestData> request, Errors error) {
        return new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
