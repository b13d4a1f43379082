// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;

import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Classic groups. */
public final class DescribeGroupsHandler
        extends GroupDescriptionHandler<DescribeGroupsRequestData, DescribedGroup> {
    public DescribeGroupsHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    List<String> groupIds(DescribeGroupsRequestData asked) {
        return asked.groups();
    }

    @Override
    CompletableFuture<List<DescribedGroup>> describe(
            Groups groups, GroupClient client, List<String> groupIds) {
        return groups.describeGroups(client, groupIds);
    }

    @Override
    boolean asksForOperations(DescribeGroupsRequestData asked) {
        return asked.includeAuthorizedOperations();
    }

    @Override
    String id(DescribedGroup group) {
        return group.groupId();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        return Stream.empty(); // assignments are opaque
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
        return new DescribeGroupsResponseData().setGroups(described);
    }
}
