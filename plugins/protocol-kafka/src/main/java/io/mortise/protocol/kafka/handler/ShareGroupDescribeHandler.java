// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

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
    DescribedGroup shown(
            Identity client, ShareGroupDescribeRequestData asked, DescribedGroup group) {
        if (!topics(group).allMatch(it -> Access.seesTopic(client, it))) {
            return failed(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED)
                    .setErrorMessage("the group reads a topic that the client may not describe");
        }
        return asked.includeAuthorizedOperations()
                ? group.setAuthorizedOperations(
                        Access.operations(client, ResourceType.GROUP, group.groupId()))
                : group;
    }

    private static Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(it -> it.assignment().topicPartitions().stream())
                .map(TopicPartitions::topicName);
    }

    @Override
    DescribedGroup failed(String groupId, Errors error) {
        return new DescribedGroup().setGroupId(groupId).setErrorCode(error.code());
    }

    @Override
    ApiMessage response(List<DescribedGroup> described) {
        return new ShareGroupDescribeResponseData().setGroups(described);
    }
}
