// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;

import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Groups of KIP-848. */
public final class ConsumerGroupDescribeHandler
        extends GroupDescriptionHandler<ConsumerGroupDescribeRequestData, DescribedGroup> {
    public ConsumerGroupDescribeHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    List<String> groupIds(ConsumerGroupDescribeRequestData asked) {
        return asked.groupIds();
    }

    @Override
    CompletableFuture<List<DescribedGroup>> describe(
            Groups groups, GroupClient client, List<String> groupIds) {
        return groups.consumerGroupDescribe(client, groupIds);
    }

    @Override
    boolean asksForOperations(ConsumerGroupDescribeRequestData asked) {
        return asked.includeAuthorizedOperations();
    }

    @Override
    String id(DescribedGroup group) {
        return group.groupId();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(it -> Stream.of(it.assignment(), it.targetAssignment()))
                .flatMap(it -> it.topicPartitions().stream())
                .map(TopicPartitions::topicName);
    }

    @Override
    DescribedGroup withOperations(DescribedGroup group, int operations) {
        return group.setAuthorizedOperations(operations);
    }

    @Override
    DescribedGroup failed(String groupId, Errors error, @Nullable String message) {
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    ApiMessage response(List<DescribedGroup> described) {
        return new ConsumerGroupDescribeResponseData().setGroups(described);
    }
}
