// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.jspecify.annotations.Nullable;

/**
 * Handles Fetch on a broker node. It catches up before it would refuse a partition, because a
 * consumer resets its position after OFFSET_OUT_OF_RANGE, and before it would report an outdated
 * end.
 */
record MirroredFetchHandler(
        StatelessProtocolContext context, Services services, FetchHandler fetches)
        implements RequestHandler<FetchRequestData> {
    @Override
    public void handle(Request<FetchRequestData> request) {
        KafkaConnection connection = request.connection();
        if (request.message().topics().stream().allMatch(it -> isKnown(connection, it))) {
            fetches.handle(request);
            return;
        }
        connection.stall();
        context.sync(
                connection.loop(),
                () -> {
                    if (!connection.closed()) {
                        fetches.handle(request);
                        connection.resume();
                    }
                });
    }

    private boolean isKnown(KafkaConnection connection, FetchTopic asked) {
        Topic topic = services.find(connection, asked.topicId(), asked.topic());
        return topic != null
                && connection.identity().may(Operation.READ, ResourceType.TOPIC, topic.name())
                && asked.partitions().stream()
                        .allMatch(
                                it ->
                                        isKnown(
                                                PartitionLookup.of(topic, it.partition())
                                                        .partition(),
                                                it));
    }

    private boolean isKnown(@Nullable Partition log, FetchPartition asked) {
        return log != null
                && asked.fetchOffset() <= log.logEndOffset()
                && (asked.fetchOffset() < log.lastStableOffset() || !context.mayLag(log))
                && Math.max(asked.currentLeaderEpoch(), asked.lastFetchedEpoch())
                        <= log.leaderEpoch();
    }
}
