// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.TopicQueue;

import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The share session of one member: the partitions it fetches and the records it holds. Confined to
 * the event loop.
 */
public final class ShareSession {
    private final String group;
    private final Executor loop;

    /** The partitions that the member fetches. */
    private final Set<PartitionId> fetched = new LinkedHashSet<>();

    /**
     * The consumers, including those of partitions that the member no longer fetches but still
     * holds records of.
     */
    private final Map<PartitionId, PartitionConsumer> consumers = new HashMap<>();

    private @Nullable ShareFetch fetch;
    private int epoch;

    ShareSession(String group, Executor loop) {
        this.group = group;
        this.loop = loop;
    }

    /** Restarts the session without partitions. The member keeps its acquired records. */
    void restart() {
        fetched.clear();
        epoch = 1;
    }

    /** Advances the epoch and returns true if {@code asked} is the current epoch. */
    public boolean advance(int asked) {
        if (asked != epoch) {
            return false;
        }
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return true;
    }

    /**
     * Applies acknowledgements, after ending any fetch that is still waiting.
     *
     * @param renewing whether the request is marked as renewing locks
     * @return the result for each partition; completes on the event loop when the acknowledgements
     *     are durable
     */
    public CompletionStage<Map<PartitionId, ApiError>> acknowledge(
            Map<PartitionId, List<Acknowledgement>> asked, boolean renewing, ShareScope scope) {
        endFetch();
        Map<PartitionId, ApiError> outcomes = new LinkedHashMap<>();
        List<CompletableFuture<Void>> stages = new ArrayList<>();
        asked.forEach(
                (partition, all) ->
                        stages.add(
                                acknowledge(partition, all, renewing, scope)
                                        .thenAccept(outcome -> outcomes.put(partition, outcome))
                                        .toCompletableFuture()));
        return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> outcomes);
    }

    private CompletionStage<ApiError> acknowledge(
            PartitionId partition, List<Acknowledgement> all, boolean renewing, ShareScope scope) {
        Errors error = error(scope.topics().apply(partition.topicId()), partition, scope);
        if (error != Errors.NONE || all.isEmpty()) {
            return CompletableFuture.completedFuture(new ApiError(error, null));
        }
        String fault = Acknowledgement.fault(all, renewing);
        if (fault != null) {
            return CompletableFuture.completedFuture(new ApiError(Errors.INVALID_REQUEST, fault));
        }
        PartitionConsumer consumer = consumers.get(partition);
        return consumer == null
                ? CompletableFuture.completedFuture(PartitionConsumer.NOT_ACQUIRED)
                : consumer.acknowledge(all, scope.settings());
    }

    private static Errors error(@Nullable Topic topic, PartitionId partition, ShareScope scope) {
        if (topic == null) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (partition.index() < 0 || partition.index() >= topic.partitionCount()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return scope.mayRead().test(topic) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    /**
     * Updates the session's partitions from the request, acquires records and responds.
     *
     * @param acknowledged the result of {@link #acknowledge} for the same request
     */
    public void fetch(
            Request<ShareFetchRequestData> request,
            CompletionStage<Map<PartitionId, ApiError>> acknowledged,
            ShareScope scope) {
        update(request.message());
        ShareFetch next = new ShareFetch(request, scope);
        fetch = next;
        if (next.wantsRecords()
                && request.message().shareSessionEpoch() != ShareSessions.LAST_EPOCH) {
            fetched.forEach(partition -> join(next, partition, scope));
        }
        fetched.removeIf(partition -> !exists(partition, scope)); // the error is reported only once
        next.start(acknowledged);
        acknowledged.thenRun(this::closeUnused);
    }

    private void update(ShareFetchRequestData asked) {
        for (var topic : asked.topics()) {
            topic.partitions()
                    .forEach(
                            it ->
                                    fetched.add(
                                            new PartitionId(topic.topicId(), it.partitionIndex())));
        }
        for (var topic : asked.forgottenTopicsData()) {
            topic.partitions().forEach(it -> fetched.remove(new PartitionId(topic.topicId(), it)));
        }
    }

    private static boolean exists(PartitionId partition, ShareScope scope) {
        Topic topic = scope.topics().apply(partition.topicId());
        return topic != null
                && partition.index() >= 0
                && partition.index() < topic.partitionCount();
    }

    private void join(ShareFetch next, PartitionId partition, ShareScope scope) {
        Errors error = error(scope.topics().apply(partition.topicId()), partition, scope);
        PartitionConsumer consumer = error == Errors.NONE ? consumer(partition, scope) : null;
        if (consumer != null) {
            scope.queues().configure(group, consumer.queue(), scope.settings());
            next.add(partition, consumer);
        } else {
            next.fail(partition, error == Errors.NONE ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error);
        }
    }

    /**
     * Returns the partition's consumer, or null if the group has no queue there or this node does
     * not lead the partition.
     */
    private @Nullable PartitionConsumer consumer(PartitionId partition, ShareScope scope) {
        PartitionConsumer known = consumers.get(partition);
        if (known != null && !known.ended()) {
            return known;
        }
        TopicQueue queue = scope.queues().find(group, partition);
        Partition log = scope.queues().log(partition);
        if (queue == null || log == null) {
            return null;
        }
        PartitionConsumer made = new PartitionConsumer(log, queue, loop);
        consumers.put(partition, made);
        return made;
    }

    private void closeUnused() {
        consumers
                .entrySet()
                .removeIf(
                        each -> {
                            PartitionConsumer consumer = each.getValue();
                            boolean unused =
                                    consumer.ended()
                                            || !fetched.contains(each.getKey())
                                                    && !consumer.holdsRecords();
                            if (unused) {
                                consumer.close();
                            }
                            return unused;
                        });
    }

    private void endFetch() {
        ShareFetch waiting = fetch;
        fetch = null;
        if (waiting != null) {
            waiting.end();
        }
    }

    /** Closes the session and releases the member's records. */
    void close() {
        endFetch();
        consumers.values().forEach(PartitionConsumer::close);
        consumers.clear();
    }
}
