// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import com.yammer.metrics.core.MetricsRegistry;

import io.mortise.protocol.kafka.share.DeadLetterTopic;
import io.mortise.protocol.kafka.share.ShareQueues;
import io.mortise.protocol.kafka.share.ShareSettings;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Wraps Apache Kafka's group coordinator, which manages classic and KIP-848 consumer groups.
 * Thread-safe; futures complete on the coordinator's threads. Errors are reported as Kafka error
 * codes in the responses.
 */
public final class Groups implements LeadershipListener, AutoCloseable {
    /** The maximum number of members in a group. Kafka has no limit by default. */
    private static final int MAX_MEMBERS = 10_000;

    private final GroupCoordinatorService service;
    private final GroupAdmission admission;
    private final CommitGate gate = new CommitGate();
    private final ShareGroups share;
    private final StreamsGroups streams;
    private final LogPartitionWriter writer;
    private final CoordinatorMetadata metadata;
    private final SystemTimerReaper timer;
    private final MetricsRegistry yammer = new MetricsRegistry();
    private final Metrics metrics = new Metrics();
    private final IsolationWarning isolationWarning = new IsolationWarning();

    /**
     * Creates the coordinator and starts its threads. The caller's context class loader must be the
     * plugin's.
     *
     * @param log borrowed until {@link #close}
     */
    public Groups(
            CoordinatorLog log,
            GroupSettings settings,
            ShareQueues queues,
            Scheduler scheduler,
            Clock clock,
            MemoryBudget memory) {
        AbstractConfig config = config(settings);
        GroupCoordinatorConfig groupConfig = new GroupCoordinatorConfig(config);
        ShareGroupConfig shareConfig = new ShareGroupConfig(config);
        var groupConfigs = new GroupConfigManager(groupConfig, shareConfig);
        var shareState =
                new QueuePersister(
                        queues,
                        new ShareConfigs(groupConfigs, shareConfig, queues.deadLetters()),
                        isolationWarning);
        Time time = new ClockTime(clock);
        writer = new LogPartitionWriter(log);
        timer = new SystemTimerReaper("kafka-group-timer", new SystemTimer("kafka-group-timer"));
        service =
                new GroupCoordinatorService.Builder(settings.nodeId(), groupConfig)
                        .withWriter(writer)
                        .withLoader(
                                new LogCoordinatorLoader(
                                        log, new GroupCoordinatorRecordSerde(), scheduler, clock))
                        .withTime(time)
                        .withTimer(timer)
                        .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(metrics))
                        .withGroupCoordinatorMetrics(new GroupCoordinatorMetrics(yammer, metrics))
                        .withGroupConfigManager(groupConfigs)
                        .withPersister(shareState)
                        .withAuthorizerPlugin(
                                Optional.of(
                                        Plugin.wrapInstance(
                                                new TopicDescribeAuthorizer(),
                                                metrics,
                                                "authorizer")))
                        .withPartitionMetadataClient(shareState)
                        .build();
        admission = new GroupAdmission(service, memory);
        share = new ShareGroups(service, shareState, admission);
        streams = new StreamsGroups(service, admission);
        metadata = new CoordinatorMetadata(service, settings.nodeId());
        service.startup(log::partitions);
        metadata.publish();
    }

    static AbstractConfig config(GroupSettings settings) {
        Map<String, Object> values = new HashMap<>(settings.kafka());
        values.putIfAbsent(GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_THREADS_CONFIG, 2);
        values.putIfAbsent(
                GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_BACKGROUND_THREADS_CONFIG, 1);
        values.putIfAbsent(GroupCoordinatorConfig.GROUP_MAX_SIZE_CONFIG, MAX_MEMBERS);
        values.putIfAbsent(GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SIZE_CONFIG, MAX_MEMBERS);
        values.putIfAbsent(GroupCoordinatorConfig.STREAMS_GROUP_MAX_SIZE_CONFIG, MAX_MEMBERS);
        return new AbstractConfig(
                Utils.mergeConfigs(
                        List.of(GroupCoordinatorConfig.CONFIG_DEF, ShareGroupConfig.CONFIG_DEF)),
                values,
                false);
    }

    @Override
    public void onElection(int partition, int leaderEpoch) {
        writer.lead(partition, leaderEpoch);
        service.onElection(partition, leaderEpoch);
    }

    @Override
    public void onResignation(int partition) {
        writer.resign(partition);
        service.onResignation(partition, OptionalInt.empty());
    }

    /** Called for each topic at startup, and when a topic is created or gains partitions. */
    public void topicPresent(Uuid topicId, String name, int partitions) {
        metadata.put(topicId, name, partitions);
    }

    /** Called when a topic is deleted. */
    public void topicGone(Uuid topicId) {
        metadata.remove(topicId);
    }

    /** Replaces the configs of a group. An empty map removes all of them. */
    void configure(String groupId, Map<String, String> configs) {
        isolationWarning.configured(groupId, configs);
        share.queues().deadLetters().setTopic(groupId, DeadLetterTopic.of(configs));
        service.updateGroupConfig(
                groupId, Utils.mkProperties(GroupConfigs.forCoordinator(configs)));
        ShareSettings settings = share.settings(groupId);
        if (settings.deadLetters() != null || settings.readsUncommitted()) {
            // These take effect without a member; the other settings are applied by the next fetch.
            share.queues().configure(groupId, () -> share.settings(groupId));
        }
    }

    /** Returns the partition of the offsets topic that stores the group. */
    public int partitionFor(String groupId) {
        return service.partitionFor(groupId);
    }

    /** Returns the share group operations of this coordinator. */
    public ShareGroups share() {
        return share;
    }

    /** Returns the streams group operations of this coordinator. */
    public StreamsGroups streams() {
        return streams;
    }

    /** Handles a heartbeat of a KIP-848 consumer group member. */
    public CompletableFuture<ConsumerGroupHeartbeatResponseData> consumerGroupHeartbeat(
            GroupClient client, ConsumerGroupHeartbeatRequestData request) {
        return admission.member(
                client,
                request.groupId(),
                request.memberEpoch() == 0,
                () -> service.consumerGroupHeartbeat(client, request));
    }

    /** Adds a member to a classic group. */
    public CompletableFuture<JoinGroupResponseData> joinGroup(
            GroupClient client, JoinGroupRequestData request) {
        return admission.member(
                client,
                request.groupId(),
                request.memberId().isEmpty(),
                () -> service.joinGroup(client, request, BufferSupplier.NO_CACHING));
    }

    /** Exchanges the assignments of a classic group. */
    public CompletableFuture<SyncGroupResponseData> syncGroup(
            GroupClient client, SyncGroupRequestData request) {
        return service.syncGroup(client, request, BufferSupplier.NO_CACHING);
    }

    /** Handles a heartbeat of a classic group member. */
    public CompletableFuture<HeartbeatResponseData> heartbeat(
            GroupClient client, HeartbeatRequestData request) {
        return service.heartbeat(client, request);
    }

    /** Removes members from a classic group. */
    public CompletableFuture<LeaveGroupResponseData> leaveGroup(
            GroupClient client, LeaveGroupRequestData request) {
        return service.leaveGroup(client, request);
    }

    /** Lists the groups in all partitions of the offsets topic. */
    public CompletableFuture<ListGroupsResponseData> listGroups(
            GroupClient client, ListGroupsRequestData request) {
        return service.listGroups(client, request);
    }

    /** Describes classic groups. */
    public CompletableFuture<List<DescribeGroupsResponseData.DescribedGroup>> describeGroups(
            GroupClient client, List<String> groupIds) {
        return service.describeGroups(client, groupIds);
    }

    /** Describes KIP-848 consumer groups. */
    public CompletableFuture<List<ConsumerGroupDescribeResponseData.DescribedGroup>>
            consumerGroupDescribe(GroupClient client, List<String> groupIds) {
        return service.consumerGroupDescribe(client, groupIds);
    }

    /** Deletes empty groups. */
    public CompletableFuture<DeleteGroupsResponseData.DeletableGroupResultCollection> deleteGroups(
            GroupClient client, List<String> groupIds) {
        return service.deleteGroups(client, groupIds, BufferSupplier.NO_CACHING);
    }

    /**
     * Fetches the committed offsets of the requested topics, or of all topics if the list is null.
     */
    public CompletableFuture<OffsetFetchResponseData.OffsetFetchResponseGroup> fetchOffsets(
            GroupClient client,
            OffsetFetchRequestData.OffsetFetchRequestGroup request,
            boolean requireStable) {
        return service.fetchOffsets(client, request, requireStable);
    }

    /** Commits offsets. The future completes when the commit is durable. */
    public CompletableFuture<OffsetCommitResponseData> commitOffsets(
            GroupClient client, OffsetCommitRequestData request) {
        return gate.pass(request.groupId(), () -> commitDespiteHold(client, request));
    }

    /** Delays the commits of a group until the result is closed. */
    CompletionStage<Registration> holdCommits(String groupId) {
        return gate.hold(groupId);
    }

    /** Like {@link #commitOffsets}, for the caller of {@link #holdCommits}. */
    CompletableFuture<OffsetCommitResponseData> commitDespiteHold(
            GroupClient client, OffsetCommitRequestData request) {
        return admission.offsets(
                client,
                request.groupId(),
                request.topics().stream().map(it -> it.name()),
                () -> service.commitOffsets(client, request, BufferSupplier.NO_CACHING));
    }

    /**
     * Commits offsets that take effect when the producer's transaction commits. The caller must
     * stay inside the transaction's {@link WriteGate} until the future completes.
     */
    public CompletableFuture<TxnOffsetCommitResponseData> commitTransactionalOffsets(
            GroupClient client, TxnOffsetCommitRequestData request) {
        return gate.pass(request.groupId(), () -> commitInTransaction(client, request));
    }

    private CompletableFuture<TxnOffsetCommitResponseData> commitInTransaction(
            GroupClient client, TxnOffsetCommitRequestData request) {
        return admission.offsets(
                client,
                request.groupId(),
                request.topics().stream().map(it -> it.name()),
                () ->
                        service.commitTransactionalOffsets(
                                client, request, BufferSupplier.NO_CACHING));
    }

    /**
     * Ends a transaction in one partition of the offsets topic. The future completes when the
     * marker is durable.
     */
    CompletableFuture<Void> completeTransaction(TopicPartition partition, TransactionEnd end) {
        return service.completeTransaction(
                partition,
                end.producerId(),
                end.producerEpoch(),
                end.coordinatorEpoch(),
                TransactionResult.forId(end.commit()),
                (short) end.transactionVersion());
    }

    /** Deletes offsets of topics that the group does not subscribe to. */
    public CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            GroupClient client, OffsetDeleteRequestData request) {
        return service.deleteOffsets(client, request, BufferSupplier.NO_CACHING);
    }

    @Override
    public void close() {
        share.queues().deadLetters().close();
        service.shutdown();
        Utils.closeQuietly(timer, "group timer");
        metrics.close();
        yammer.shutdown();
    }
}
