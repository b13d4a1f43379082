// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.mapping.TopicIds;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroupChanges;
import io.mortise.spi.protocol.ConsumerGroupHolds;
import io.mortise.spi.protocol.ConsumerGroupImports;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.Import;
import io.mortise.spi.protocol.ConsumerGroups.Position;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Changes groups for the broker's administration API, using the same requests as Kafka's admin
 * client. The coordinator therefore refuses a change while the group has members, and no member can
 * join between the check and the change.
 */
public final class GroupChanges {
    private final GroupCoordinators coordinators;
    private final Topics topics;

    public GroupChanges(GroupCoordinators coordinators, Topics topics) {
        this.coordinators = coordinators;
        this.topics = topics;
    }

    /** See {@link ConsumerGroupChanges#moveGroup}. */
    public CompletionStage<Void> move(TenantId tenant, String name, List<Position> positions) {
        Groups groups = coordinators.running(tenant);
        if (groups == null) {
            return CompletableFuture.failedFuture(GroupListing.unknown(name));
        }
        return isShareGroup(groups, name)
                .thenCompose(
                        share ->
                                share
                                        ? reset(groups.share(), name, positions)
                                        : commit(groups, tenant, name, positions));
    }

    private static CompletionStage<Void> reset(
            ShareGroups groups, String name, List<Position> positions) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(name);
        for (Position position : positions) {
            var topic = request.topics().find(position.topic());
            if (topic == null) {
                topic = new AlterShareGroupOffsetsRequestTopic().setTopicName(position.topic());
                request.topics().add(topic);
            }
            topic.partitions()
                    .add(
                            new AlterShareGroupOffsetsRequestPartition()
                                    .setPartitionIndex(position.partition())
                                    .setStartOffset(position.offset()));
        }
        return groups.alterOffsets(GroupListing.client(ApiKeys.ALTER_SHARE_GROUP_OFFSETS), request)
                .thenAccept(
                        answer -> {
                            check(name, answer.errorCode());
                            answer.responses().stream()
                                    .flatMap(it -> it.partitions().stream())
                                    .forEach(it -> check(name, it.errorCode()));
                        });
    }

    private CompletionStage<Void> commit(
            Groups groups, TenantId tenant, String name, List<Position> positions) {
        return commitAll(
                groups::commitDespiteHold,
                tenant,
                name,
                positions.stream()
                        .map(it -> new Commit(it.topic(), it.partition(), it.offset(), ""))
                        .toList());
    }

    private record Commit(String topic, int partition, long offset, String metadata) {}

    /** See {@link ConsumerGroupImports#importOffsets}. */
    public CompletionStage<Void> importOffsets(TenantId tenant, String name, List<Import> offsets) {
        Groups groups = coordinators.find(tenant);
        if (groups == null) {
            return CompletableFuture.failedFuture(
                    new RefusedException(Reason.NOT_READY, "the group coordinator is starting"));
        }
        List<Commit> commits =
                offsets.stream()
                        .map(
                                it ->
                                        new Commit(
                                                it.topic(),
                                                it.partition(),
                                                it.offset(),
                                                it.metadata()))
                        .toList();
        return fetchOffsets(groups, name)
                .thenAccept(present -> requireReplaceable(name, present, offsets))
                .thenCompose(_ -> commitAll(groups::commitOffsets, tenant, name, commits));
    }

    /** See {@link ConsumerGroupImports#exportOffsets}. */
    public CompletionStage<List<ExportedGroup>> exportOffsets(
            TenantId tenant, Set<String> names, boolean stable) {
        Groups groups = coordinators.find(tenant);
        return groups == null
                ? CompletableFuture.failedFuture(
                        new RefusedException(Reason.NOT_READY, "the group coordinator is starting"))
                : GroupExport.of(groups, names, stable);
    }

    private static CompletionStage<OffsetFetchResponseGroup> fetchOffsets(
            Groups groups, String name) {
        return groups.fetchOffsets(
                GroupListing.client(ApiKeys.OFFSET_FETCH),
                new OffsetFetchRequestGroup().setGroupId(name).setTopics(null),
                false);
    }

    private static void requireReplaceable(
            String group, OffsetFetchResponseGroup present, List<Import> offsets) {
        check(group, present.errorCode());
        Map<TopicPartition, Long> committed = new HashMap<>();
        for (var topic : present.topics()) {
            for (var partition : topic.partitions()) {
                check(group, partition.errorCode());
                committed.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        partition.committedOffset());
            }
        }
        for (Import wanted : offsets) {
            var partition = new TopicPartition(wanted.topic(), wanted.partition());
            long offset = committed.getOrDefault(partition, -1L);
            if (offset >= 0 && (offset < wanted.lowest() || offset > wanted.highest())) {
                throw new RefusedException(
                        Reason.IN_USE,
                        "group '%s' has committed offset %d of %s here"
                                .formatted(group, offset, partition));
            }
        }
    }

    private CompletionStage<Void> commitAll(
            BiFunction<
                            GroupClient,
                            OffsetCommitRequestData,
                            CompletableFuture<OffsetCommitResponseData>>
                    coordinator,
            TenantId tenant,
            String name,
            List<Commit> commits) {
        Map<String, OffsetCommitRequestTopic> byTopic = new LinkedHashMap<>();
        for (Commit position : commits) {
            Topic topic = topics.find(tenant, position.topic());
            if (topic == null) {
                return CompletableFuture.failedFuture(unknownTopic(position.topic()));
            }
            byTopic.computeIfAbsent(
                            topic.name(),
                            _ ->
                                    new OffsetCommitRequestTopic()
                                            .setName(topic.name())
                                            .setTopicId(TopicIds.kafka(topic.id())))
                    .partitions()
                    .add(
                            new OffsetCommitRequestPartition()
                                    .setPartitionIndex(position.partition())
                                    .setCommittedOffset(position.offset())
                                    .setCommittedMetadata(position.metadata()));
        }
        var commit =
                new OffsetCommitRequestData()
                        .setGroupId(name)
                        .setTopics(List.copyOf(byTopic.values()));
        return coordinator
                .apply(GroupListing.client(ApiKeys.OFFSET_COMMIT), commit)
                .thenAccept(
                        answer ->
                                answer.topics().stream()
                                        .flatMap(it -> it.partitions().stream())
                                        .forEach(it -> check(name, it.errorCode())));
    }

    /** See {@link ConsumerGroupChanges#createGroup}. Starts the tenant's coordinator. */
    public CompletionStage<Void> create(TenantId tenant, String name, List<Position> positions) {
        return coordinators
                .start(tenant)
                .thenCompose(
                        groups ->
                                fetchOffsets(groups, name)
                                        .thenAccept(present -> requireNoOffsets(name, present))
                                        .thenCompose(_ -> commit(groups, tenant, name, positions)));
    }

    /** See {@link ConsumerGroupHolds#holdCommits}. Starts the tenant's coordinator. */
    public CompletionStage<Registration> holdCommits(TenantId tenant, String name) {
        return coordinators.start(tenant).thenCompose(groups -> groups.holdCommits(name));
    }

    /** The caller cannot have seen a group while the coordinator was loading. */
    private static void requireNoOffsets(String name, OffsetFetchResponseGroup present) {
        check(name, present.errorCode());
        if (!present.topics().isEmpty()) {
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS, "group '" + name + "' exists already");
        }
    }

    /** See {@link ConsumerGroupChanges#deletePositions}. */
    public CompletionStage<Void> deletePositions(TenantId tenant, String name, String topicName) {
        Groups groups = coordinators.running(tenant);
        Topic topic = topics.find(tenant, topicName);
        if (groups == null || topic == null) {
            return CompletableFuture.failedFuture(
                    groups == null ? GroupListing.unknown(name) : unknownTopic(topicName));
        }
        return isShareGroup(groups, name)
                .thenCompose(
                        share ->
                                share
                                        ? deleteShareOffsets(groups.share(), name, topic)
                                        : deleteOffsets(groups, name, topic));
    }

    private static CompletionStage<Void> deleteOffsets(Groups groups, String name, Topic topic) {
        var all = new OffsetDeleteRequestTopic().setName(topic.name());
        for (int i = 0; i < topic.partitionCount(); i++) {
            all.partitions().add(new OffsetDeleteRequestPartition().setPartitionIndex(i));
        }
        var request = new OffsetDeleteRequestData().setGroupId(name);
        request.topics().add(all);
        return groups.deleteOffsets(GroupListing.client(ApiKeys.OFFSET_DELETE), request)
                .thenAccept(
                        answer -> {
                            check(name, answer.errorCode());
                            answer.topics().stream()
                                    .flatMap(it -> it.partitions().stream())
                                    .forEach(it -> check(name, it.errorCode()));
                        });
    }

    private static CompletionStage<Void> deleteShareOffsets(
            ShareGroups groups, String name, Topic topic) {
        var request = new DeleteShareGroupOffsetsRequestData().setGroupId(name);
        request.topics().add(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic.name()));
        return groups.deleteOffsets(
                        GroupListing.client(ApiKeys.DELETE_SHARE_GROUP_OFFSETS), request)
                .thenAccept(
                        answer -> {
                            check(name, answer.errorCode());
                            answer.responses().forEach(it -> check(name, it.errorCode()));
                        });
    }

    private static CompletionStage<Boolean> isShareGroup(Groups groups, String name) {
        return groups.share()
                .describe(GroupListing.client(ApiKeys.SHARE_GROUP_DESCRIBE), List.of(name))
                .thenApply(found -> found.get(0).errorCode() == Errors.NONE.code());
    }

    private static RefusedException unknownTopic(String name) {
        return new RefusedException(Reason.UNKNOWN_TOPIC, "there is no topic '" + name + "'");
    }

    /** See {@link ConsumerGroupChanges#deleteGroup}. */
    public CompletionStage<Void> delete(TenantId tenant, String name) {
        Groups groups = coordinators.running(tenant);
        if (groups == null) {
            return CompletableFuture.failedFuture(GroupListing.unknown(name));
        }
        return groups.deleteGroups(GroupListing.client(ApiKeys.DELETE_GROUPS), List.of(name))
                .thenAccept(results -> results.forEach(it -> check(name, it.errorCode())));
    }

    private static void check(String group, short code) {
        Errors error = Errors.forCode(code);
        switch (error) {
            case NONE -> {}
            case GROUP_ID_NOT_FOUND -> throw GroupListing.unknown(group);
            case UNKNOWN_MEMBER_ID,
                    REBALANCE_IN_PROGRESS,
                    NON_EMPTY_GROUP,
                    GROUP_SUBSCRIBED_TO_TOPIC ->
                    throw new RefusedException(
                            Reason.IN_USE,
                            "group '" + group + "' has members: stop its consumers first");
            default ->
                    throw new RefusedException(
                            error.exception() instanceof RetriableException
                                    ? Reason.NOT_READY
                                    : Reason.INVALID_REQUEST,
                            "group '" + group + "': " + error.message());
        }
    }
}
