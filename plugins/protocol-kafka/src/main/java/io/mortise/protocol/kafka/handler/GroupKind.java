// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupClient;
import io.mortise.protocol.kafka.coordinator.Groups;

import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives {@link DescribeGroupsHandler} access to the messages of one type of group. Kafka's classes
 * for the four types have the same fields but no common supertype.
 *
 * @param <Q> the request
 * @param <D> the description of one group
 * @param topics returns the topics in a description, all of which the client must be allowed to
 *     describe
 */
record GroupKind<Q, D>(
        Function<Q, List<String>> groupIds,
        Predicate<Q> asksForOperations,
        Lookup<D> lookup,
        Function<D, String> id,
        Function<D, Stream<String>> topics,
        ObjIntConsumer<D> setOperations,
        Failure<D> failure,
        Function<List<D>, ApiMessage> response) {

    /** Requests group descriptions from the coordinator. */
    interface Lookup<D> {
        CompletableFuture<List<D>> describe(Groups groups, GroupClient client, List<String> ids);
    }

    /** Creates a description that contains only an error. */
    interface Failure<D> {
        D of(String groupId, Errors error, @Nullable String message);
    }

    /**
     * Returns the accessors for classic groups. Their assignments are opaque, so no topics are
     * checked.
     */
    static GroupKind<DescribeGroupsRequestData, DescribeGroupsResponseData.DescribedGroup>
            classic() {
        return new GroupKind<>(
                DescribeGroupsRequestData::groups,
                DescribeGroupsRequestData::includeAuthorizedOperations,
                Groups::describeGroups,
                DescribeGroupsResponseData.DescribedGroup::groupId,
                _ -> Stream.empty(),
                DescribeGroupsResponseData.DescribedGroup::setAuthorizedOperations,
                (id, error, message) ->
                        new DescribeGroupsResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(message),
                all -> new DescribeGroupsResponseData().setGroups(all));
    }

    /** Returns the accessors for consumer groups (KIP-848). */
    static GroupKind<
                    ConsumerGroupDescribeRequestData,
                    ConsumerGroupDescribeResponseData.DescribedGroup>
            consumer() {
        return new GroupKind<>(
                ConsumerGroupDescribeRequestData::groupIds,
                ConsumerGroupDescribeRequestData::includeAuthorizedOperations,
                Groups::consumerGroupDescribe,
                ConsumerGroupDescribeResponseData.DescribedGroup::groupId,
                GroupKind::consumerTopics,
                ConsumerGroupDescribeResponseData.DescribedGroup::setAuthorizedOperations,
                (id, error, message) ->
                        new ConsumerGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(message),
                all -> new ConsumerGroupDescribeResponseData().setGroups(all));
    }

    /** Returns the accessors for share groups (KIP-932). */
    static GroupKind<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData.DescribedGroup>
            share() {
        return new GroupKind<>(
                ShareGroupDescribeRequestData::groupIds,
                ShareGroupDescribeRequestData::includeAuthorizedOperations,
                (groups, client, ids) -> groups.share().describe(client, ids),
                ShareGroupDescribeResponseData.DescribedGroup::groupId,
                GroupKind::shareTopics,
                ShareGroupDescribeResponseData.DescribedGroup::setAuthorizedOperations,
                (id, error, message) ->
                        new ShareGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(message),
                all -> new ShareGroupDescribeResponseData().setGroups(all));
    }

    /** Returns the accessors for streams groups (KIP-1071). */
    static GroupKind<
                    StreamsGroupDescribeRequestData,
                    StreamsGroupDescribeResponseData.DescribedGroup>
            streams() {
        return new GroupKind<>(
                StreamsGroupDescribeRequestData::groupIds,
                StreamsGroupDescribeRequestData::includeAuthorizedOperations,
                (groups, client, ids) -> groups.streams().describe(client, ids),
                StreamsGroupDescribeResponseData.DescribedGroup::groupId,
                GroupKind::streamsTopics,
                StreamsGroupDescribeResponseData.DescribedGroup::setAuthorizedOperations,
                (id, error, message) ->
                        new StreamsGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(message),
                all -> new StreamsGroupDescribeResponseData().setGroups(all));
    }

    private static Stream<String> consumerTopics(
            ConsumerGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(it -> Stream.of(it.assignment(), it.targetAssignment()))
                .flatMap(it -> it.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName);
    }

    private static Stream<String> shareTopics(ShareGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(it -> it.assignment().topicPartitions().stream())
                .map(ShareGroupDescribeResponseData.TopicPartitions::topicName);
    }

    private static Stream<String> streamsTopics(
            StreamsGroupDescribeResponseData.DescribedGroup group) {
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
}
