// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;

import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Members, topology and tasks of streams groups. */
final class StreamsGroupDescribeHandler
        extends GroupDescriptionHandler<StreamsGroupDescribeRequestData, DescribedGroup> {
    StreamsGroupDescribeHandler(GroupCoordinators coordinators) {
        super(coordinators);
    }

    @Override
    List<String> groupIds(StreamsGroupDescribeRequestData asked) {
        return asked.groupIds();
    }

    @Override
    CompletableFuture<List<DescribedGroup>> describe(
            Groups groups, GroupClient client, List<String> groupIds) {
        return groups.streams().describe(client, groupIds);
    }

    @Override
    boolean asksForOperations(StreamsGroupDescribeRequestData asked) {
        return asked.includeAuthorizedOperations();
    }

    @Override
    String id(DescribedGroup group) {
        return group.groupId();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        if (group.topology() == null || group.topology().subtopologies() == null) {
            return Stream.empty();
        }
        return group.topology().subtopologies().stream()
                .flatMap(
                        it ->
                                Stream.of(
                                        it.sourceTopics().stream(),
                                        it.repartitionSinkTopics().stream(),
                                        it.repartitionSourceTopics().stream().map(TopicInfo::name),
                                        it.stateChangelogTopics().stream().map(TopicInfo::name)))
                .flatMap(it -> it);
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
        return new StreamsGroupDescribeResponseData().setGroups(described);
    }
}
