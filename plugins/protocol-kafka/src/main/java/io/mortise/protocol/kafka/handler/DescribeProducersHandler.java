// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

import java.util.HashSet;
import java.util.Set;

/**
 * Handles DescribeProducers (KIP-664), which returns the producers of partitions and their open
 * transactions.
 */
record DescribeProducersHandler(Services services)
        implements RequestHandler<DescribeProducersRequestData> {
    @Override
    public void handle(Request<DescribeProducersRequestData> request) {
        var response = new DescribeProducersResponseData();
        Set<TopicPartition> answered =
                new HashSet<>(); // skip duplicates to limit the response size
        for (var asked : request.message().topics()) {
            Topic topic = services.find(request.connection(), asked.name());
            boolean allowed =
                    Access.topic(request.connection().identity(), Operation.READ, asked.name());
            var ofTopic = new TopicResponse().setName(asked.name());
            response.topics().add(ofTopic);
            for (int index : asked.partitionIndexes()) {
                if (answered.add(new TopicPartition(asked.name(), index))) {
                    var found =
                            allowed
                                    ? PartitionLookup.of(topic, index)
                                    : new PartitionLookup(null, Errors.TOPIC_AUTHORIZATION_FAILED);
                    ofTopic.partitions().add(describe(found).setPartitionIndex(index));
                }
            }
        }
        request.respond(response);
    }

    private static PartitionResponse describe(PartitionLookup found) {
        Partition partition = found.partition();
        return partition == null
                ? new PartitionResponse().setErrorCode(found.error().code())
                : new PartitionResponse()
                        .setActiveProducers(
                                partition.producers().stream()
                                        .map(DescribeProducersHandler::describe)
                                        .toList());
    }

    private static ProducerState describe(Partition.Producer producer) {
        return new ProducerState()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setLastSequence(producer.lastSequence())
                .setLastTimestamp(producer.lastUseMillis())
                .setCoordinatorEpoch(producer.coordinatorEpoch())
                .setCurrentTxnStartOffset(producer.transactionStartOffset());
    }
}
