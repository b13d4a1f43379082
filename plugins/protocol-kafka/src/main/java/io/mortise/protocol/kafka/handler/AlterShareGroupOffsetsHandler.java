// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Handles AlterShareGroupOffsets, which sets the start offsets of an empty share group. */
final class AlterShareGroupOffsetsHandler extends GroupHandler<AlterShareGroupOffsetsRequestData> {
    AlterShareGroupOffsetsHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    void handle(Request<AlterShareGroupOffsetsRequestData> request, Groups groups) {
        AlterShareGroupOffsetsRequestData asked = request.message();
        Identity client = request.connection().identity();
        if (!Access.group(client, Operation.READ, asked.groupId())) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
            return;
        }
        var allowed = new AlterShareGroupOffsetsRequestData().setGroupId(asked.groupId());
        List<AlterShareGroupOffsetsResponseTopic> refused = new ArrayList<>();
        for (var topic : asked.topics()) {
            if (!Access.topic(client, Operation.READ, topic.topicName())) {
                refused.add(refused(topic, Errors.TOPIC_AUTHORIZATION_FAILED, null));
            } else if (topic.partitions().stream()
                    .anyMatch(it -> it.partitionIndex() < 0 || it.startOffset() < 0)) {
                refused.add(
                        refused(
                                topic,
                                Errors.INVALID_REQUEST,
                                "partition indexes and start offsets must not be negative"));
            } else {
                allowed.topics().add(topic.duplicate());
            }
        }
        respond(
                request,
                groups.share()
                        .alterOffsets(client(request), allowed)
                        .thenApply(
                                answer -> {
                                    answer.responses().addAll(refused);
                                    return answer;
                                }));
    }

    private static AlterShareGroupOffsetsResponseTopic refused(
            AlterShareGroupOffsetsRequestTopic asked, Errors error, @Nullable String message) {
        var topic = new AlterShareGroupOffsetsResponseTopic().setTopicName(asked.topicName());
        for (var each : asked.partitions()) {
            topic.partitions()
                    .add(
                            new AlterShareGroupOffsetsResponsePartition()
                                    .setPartitionIndex(each.partitionIndex())
                                    .setErrorCode(error.code())
                                    .setErrorMessage(message));
        }
        return topic;
    }

    @Override
    ApiMessage failed(Request<AlterShareGroupOffsetsRequestData> request, Errors error) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
