// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.mapping.RefusalErrors;
import io.mortise.protocol.kafka.share.PartitionId;
import io.mortise.protocol.kafka.share.ShareQueues;
import io.mortise.protocol.kafka.share.ShareSettings;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.queue.TopicQueue;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionInfoData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Provides Kafka's group coordinator with the state of share partitions, backed by the broker's
 * queues. Thread-safe.
 */
record QueuePersister(ShareQueues queues, ShareConfigs configs, IsolationWarning isolationWarning)
        implements Persister, PartitionMetadataClient {
    /**
     * Initializes share partitions. A start offset of -1 comes from a heartbeat, any other from an
     * administrator.
     */
    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        return each(
                        request.groupTopicPartitionData(),
                        (partition, asked) ->
                                outcome(
                                        partition,
                                        initialize(group, partition, asked.startOffset())))
                .thenApply(
                        it ->
                                new InitializeShareGroupStateResult.Builder()
                                        .setTopicsData(it)
                                        .build());
    }

    private CompletionStage<?> initialize(String group, PartitionId partition, long offset) {
        isolationWarning.started(group);
        ShareSettings settings = configs.settings(group);
        if (offset != PartitionFactory.UNINITIALIZED_START_OFFSET) {
            return queues.reset(group, partition, offset, settings);
        }
        ShareGroupAutoOffsetResetStrategy strategy = configs.start(group);
        CompletionStage<Long> start =
                switch (strategy.type()) {
                    case EARLIEST -> CompletableFuture.completedFuture(TopicQueue.EARLIEST);
                    case LATEST -> CompletableFuture.completedFuture(TopicQueue.LATEST);
                    case BY_DURATION ->
                            queues.offsetAt(partition, Math.max(0, strategy.timestamp()));
                };
        return start.thenCompose(it -> queues.begin(group, partition, it, settings));
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(
            DeleteShareGroupStateParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        return each(
                        request.groupTopicPartitionData(),
                        (partition, _) -> outcome(partition, queues.delete(group, partition)))
                .thenApply(
                        it -> new DeleteShareGroupStateResult.Builder().setTopicsData(it).build());
    }

    private static CompletionStage<PartitionErrorData> outcome(
            PartitionId partition, CompletionStage<?> change) {
        return change.handle(
                (_, thrown) ->
                        thrown == null
                                ? PartitionFactory.newPartitionErrorData(
                                        partition.index(), Errors.NONE.code(), null)
                                : PartitionFactory.newPartitionErrorData(
                                        partition.index(),
                                        RefusalErrors.of(thrown).code(),
                                        RefusalErrors.message(thrown)));
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        return each(
                        request.groupTopicPartitionData(),
                        (partition, _) ->
                                queues.position(group, partition)
                                        .handle(
                                                (found, thrown) ->
                                                        summary(partition, found, thrown)))
                .thenApply(
                        it ->
                                new ReadShareGroupStateSummaryResult.Builder()
                                        .setTopicsData(it)
                                        .build());
    }

    /**
     * Builds a partition's summary. The coordinator computes the lag as the offsets from the start
     * offset to the log end, minus the completed deliveries.
     */
    private PartitionStateSummaryData summary(
            PartitionId partition,
            Optional<TopicQueue.Position> found,
            @Nullable Throwable thrown) {
        long start = PartitionFactory.UNINITIALIZED_START_OFFSET;
        long complete = PartitionFactory.UNINITIALIZED_DELIVERY_COMPLETE_COUNT;
        // Like Kafka, report no start offset for a partition that has never had a record.
        if (thrown == null && found.isPresent() && found.get().endOffset() > 0) {
            start = found.get().firstUnsettled();
            complete = Math.max(0, found.get().endOffset() - start - found.get().unsettled());
        }
        Partition log = queues.log(partition);
        return PartitionFactory.newPartitionStateSummaryData(
                partition.index(),
                PartitionFactory.DEFAULT_STATE_EPOCH,
                start,
                (int) Math.min(complete, Integer.MAX_VALUE),
                log == null ? PartitionFactory.DEFAULT_LEADER_EPOCH : log.leaderEpoch(),
                (thrown == null ? Errors.NONE : RefusalErrors.of(thrown)).code(),
                thrown == null ? null : RefusalErrors.message(thrown));
    }

    /**
     * Runs an operation for all partitions concurrently and returns the results in request order.
     */
    private static <P extends PartitionInfoData & PartitionIdData, A extends PartitionInfoData>
            CompletableFuture<List<TopicData<A>>> each(
                    GroupTopicPartitionData<P> asked,
                    BiFunction<PartitionId, P, CompletionStage<A>> ask) {
        List<CompletableFuture<TopicData<A>>> topics = new ArrayList<>();
        for (TopicData<P> topic : asked.topicsData()) {
            List<CompletableFuture<A>> partitions = new ArrayList<>();
            for (P each : topic.partitions()) {
                partitions.add(
                        ask.apply(new PartitionId(topic.topicId(), each.partition()), each)
                                .toCompletableFuture());
            }
            topics.add(all(partitions).thenApply(it -> new TopicData<>(topic.topicId(), it)));
        }
        return all(topics);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> stages) {
        return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> stages.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<OffsetResponse>> answers = new HashMap<>();
        for (TopicPartition partition : partitions) {
            Partition log = queues.log(partition);
            answers.put(
                    partition,
                    CompletableFuture.completedFuture(
                            log == null
                                    ? new OffsetResponse(-1, Errors.NOT_LEADER_OR_FOLLOWER)
                                    : new OffsetResponse(log.highWatermark(), Errors.NONE)));
        }
        return answers;
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(
            ReadShareGroupStateParameters request) {
        return CompletableFuture.failedFuture(notAsked());
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(
            WriteShareGroupStateParameters request) {
        return CompletableFuture.failedFuture(notAsked());
    }

    private static UnsupportedOperationException notAsked() {
        return new UnsupportedOperationException(
                "reading and writing share partition state is not supported; the queues"
                        + " store their own state");
    }

    @Override
    public void stop() {}

    @Override
    public void close() {}
}
