// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ConsumerGroups;

import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists and describes groups for the broker's administration API. */
public final class GroupListing implements ConsumerGroups {
    private final GroupCoordinators coordinators;

    public GroupListing(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletionStage<Collection<String>> groupNames(TenantId tenant) {
        return coordinators.whenLoaded(tenant).thenCompose(GroupListing::names);
    }

    private static CompletionStage<Collection<String>> names(@Nullable Groups groups) {
        if (groups == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        return groups.listGroups(client(ApiKeys.LIST_GROUPS), new ListGroupsRequestData())
                .thenApply(
                        answer -> {
                            if (answer.errorCode() != Errors.NONE.code()) {
                                throw GroupCoordinators.notLoaded();
                            }
                            return answer.groups().stream().map(it -> it.groupId()).toList();
                        });
    }

    @Override
    public CompletionStage<Group> group(TenantId tenant, String name) {
        Groups groups = coordinators.running(tenant);
        if (groups == null) {
            return CompletableFuture.failedFuture(unknown(name));
        }
        CompletableFuture<OffsetFetchResponseGroup> offsets =
                groups.fetchOffsets(
                        client(ApiKeys.OFFSET_FETCH),
                        new OffsetFetchRequestGroup().setGroupId(name).setTopics(null),
                        false);
        var classic = groups.describeGroups(client(ApiKeys.DESCRIBE_GROUPS), List.of(name));
        var modern =
                groups.consumerGroupDescribe(
                        client(ApiKeys.CONSUMER_GROUP_DESCRIBE), List.of(name));
        var streams =
                groups.streams().describe(client(ApiKeys.STREAMS_GROUP_DESCRIBE), List.of(name));
        return classic.thenCombine(modern, (one, other) -> described(one.get(0), other.get(0)))
                .thenCombine(
                        streams, (known, other) -> known == null ? described(other.get(0)) : known)
                .thenCompose(
                        described ->
                                described == null
                                        ? shareGroup(groups.share(), name)
                                        : offsets.thenApply(
                                                it ->
                                                        new Group(
                                                                name,
                                                                described.state(),
                                                                described.members(),
                                                                positions(it))));
    }

    /** Describes a share group, reporting its start offsets as positions. */
    private static CompletableFuture<Group> shareGroup(ShareGroups groups, String name) {
        var all = new DescribeShareGroupOffsetsRequestGroup().setGroupId(name).setTopics(null);
        return groups.describe(client(ApiKeys.SHARE_GROUP_DESCRIBE), List.of(name))
                .thenCompose(
                        described -> {
                            var group = described.get(0);
                            if (group.errorCode() != Errors.NONE.code()) {
                                throw unknown(name);
                            }
                            var members =
                                    group.members().stream()
                                            .map(
                                                    it ->
                                                            member(
                                                                    it.clientId(),
                                                                    it.clientHost(),
                                                                    MemberAssignments.of(it)))
                                            .toList();
                            return groups.offsets(client(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS), all)
                                    .thenApply(
                                            it ->
                                                    new Group(
                                                            name,
                                                            group.groupState(),
                                                            members,
                                                            startOffsets(it)));
                        });
    }

    private static List<Position> startOffsets(DescribeShareGroupOffsetsResponseGroup found) {
        List<Position> positions = new ArrayList<>();
        for (var topic : found.topics()) {
            topic.partitions().stream()
                    .filter(it -> it.errorCode() == Errors.NONE.code() && it.startOffset() >= 0)
                    .forEach(
                            it ->
                                    positions.add(
                                            new Position(
                                                    topic.topicName(),
                                                    it.partitionIndex(),
                                                    it.startOffset())));
        }
        return positions;
    }

    static RefusedException unknown(String name) {
        return new RefusedException(
                Reason.UNKNOWN_RESOURCE, "there is no consumer group '" + name + "'");
    }

    private record Described(String state, List<Member> members) {}

    /**
     * Returns the description of a consumer or classic group, or null if it is neither. The
     * describe call for the wrong type reports the group as missing or dead.
     */
    private static @Nullable Described described(
            DescribeGroupsResponseData.DescribedGroup classic,
            ConsumerGroupDescribeResponseData.DescribedGroup modern) {
        if (modern.errorCode() == Errors.NONE.code()) {
            return new Described(
                    modern.groupState(),
                    modern.members().stream()
                            .map(
                                    it ->
                                            member(
                                                    it.clientId(),
                                                    it.clientHost(),
                                                    MemberAssignments.of(it)))
                            .toList());
        }
        boolean known =
                classic.errorCode() == Errors.NONE.code() && !classic.groupState().equals("Dead");
        return known
                ? new Described(
                        classic.groupState(),
                        classic.members().stream()
                                .map(
                                        it ->
                                                member(
                                                        it.clientId(),
                                                        it.clientHost(),
                                                        MemberAssignments.of(classic, it)))
                                .toList())
                : null;
    }

    private static @Nullable Described described(
            StreamsGroupDescribeResponseData.DescribedGroup streams) {
        return streams.errorCode() == Errors.NONE.code()
                ? new Described(
                        streams.groupState(),
                        streams.members().stream()
                                .map(
                                        it ->
                                                member(
                                                        it.clientId(),
                                                        it.clientHost(),
                                                        MemberAssignments.of(streams, it)))
                                .toList())
                : null;
    }

    /** Creates a member, removing the slash from Kafka's host format {@code /127.0.0.1}. */
    private static Member member(String clientId, String host, List<Assignment> assignments) {
        return new Member(clientId, host.startsWith("/") ? host.substring(1) : host, assignments);
    }

    private static List<Position> positions(OffsetFetchResponseGroup found) {
        List<Position> positions = new ArrayList<>();
        for (var topic : found.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.committedOffset() >= 0) {
                    positions.add(
                            new Position(
                                    topic.name(),
                                    partition.partitionIndex(),
                                    partition.committedOffset()));
                }
            }
        }
        return positions;
    }

    static GroupClient client(ApiKeys api) {
        return new GroupClient(
                "",
                InetAddress.getLoopbackAddress(),
                "",
                api.id,
                api.latestVersion(),
                0,
                topic -> true);
    }
}
