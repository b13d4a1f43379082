// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;

import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Members and assignments of share groups. */
final class ShareGroupDescribeHandler
        extends GroupDescriptionHandler<ShareGroupDescribeRequestData, DescribedGroup> {
    ShareGroupDescribeHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    List<String> groupIds(ShareGroupDescribeRequestData asked) {
        return asked.groupIds();
    }

    @Override
    CompletableFuture<List<DescribedGroup>> describe(
            Groups groups, GroupClient client, List<String> groupIds) {
        return groups.share().describe(client, groupIds);
    }

    @Override
    boolean asksForOperations(ShareGroupDescribeRequestData asked) {
        return asked.includeAuthorizedOperations();
    }

    @Override
    String id(DescribedGroup group) {
        return group.groupId();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(it -> it.assignment().topicPartitions().stream())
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
        return new ShareGroupDescribeResponseData().setGroups(described);
    }
}
