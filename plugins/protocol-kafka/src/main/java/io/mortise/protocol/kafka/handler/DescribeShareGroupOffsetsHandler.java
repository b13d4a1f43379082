// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;

import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Handles DescribeShareGroupOffsets, which returns the start offsets and lag of share groups. */
final class DescribeShareGroupOffsetsHandler
        extends GroupHandler<DescribeShareGroupOffsetsRequestData> {
    DescribeShareGroupOffsetsHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    void handle(Request<DescribeShareGroupOffsetsRequestData> request, Groups groups) {
        var answers =
                request.message().groups().stream()
                        .map(it -> describe(request, groups, it))
                        .toList();
        respond(
                request,
                CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                        .thenApply(
                                _ ->
                                        new DescribeShareGroupOffsetsResponseData()
                                                .setGroups(
                                                        answers.stream()
                                                                .map(CompletableFuture::join)
                                                                .toList())));
    }

    private static CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            Request<?> request, Groups groups, DescribeShareGroupOffsetsRequestGroup asked) {
        Identity client = request.connection().identity();
        if (!Access.describeGroup(client, asked.groupId())) {
            return CompletableFuture.completedFuture(
                    failed(asked.groupId(), Errors.GROUP_AUTHORIZATION_FAILED));
        }
        List<DescribeShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
        if (asked.topics() != null) {
            List<DescribeShareGroupOffsetsRequestTopic> allowed = new ArrayList<>();
            for (var topic : asked.topics()) {
                if (Access.describeTopic(client, topic.topicName())) {
                    allowed.add(topic);
                } else {
                    denied.add(denied(topic));
                }
            }
            asked.setTopics(allowed);
        }
        return groups.share()
                .offsets(client(request), asked)
                .thenApply(
                        group -> {
                            var seen =
                                    group.topics().stream()
                                            .filter(it -> Access.seesTopic(client, it.topicName()));
                            return group.setTopics(Stream.concat(seen, denied.stream()).toList());
                        })
                .exceptionally(thrown -> failed(asked.groupId(), Errors.forException(thrown)));
    }

    private static DescribeShareGroupOffsetsResponseTopic denied(
            DescribeShareGroupOffsetsRequestTopic asked) {
        var topic = new DescribeShareGroupOffsetsResponseTopic().setTopicName(asked.topicName());
        for (int index : asked.partitions()) {
            topic.partitions()
                    .add(
                            new DescribeShareGroupOffsetsResponsePartition()
                                    .setPartitionIndex(index)
                                    .setStartOffset(-1)
                                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        }
        return topic;
    }

    private static DescribeShareGroupOffsetsResponseGroup failed(String id, Errors error) {
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(id)
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    @Override
    ApiMessage failed(Request<DescribeShareGroupOffsetsRequestData> request, Errors error) {
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(
                        request.message().groups().stream()
                                .map(it -> failed(it.groupId(), error))
                                .toList());
    }
}
