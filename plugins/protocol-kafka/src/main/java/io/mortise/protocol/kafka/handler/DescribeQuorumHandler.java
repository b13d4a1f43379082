// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.MetadataQuorum.Voter;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeQuorum (KIP-595) by reporting Mortise's metadata quorum under the name of the
 * KRaft log.
 */
public final class DescribeQuorumHandler implements RequestHandler<DescribeQuorumRequestData> {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final short WITH_NODES = 2;

    private final Services services;

    public DescribeQuorumHandler(Services services) {
        this.services = services;
    }

    @Override
    public void handle(Request<DescribeQuorumRequestData> request) {
        var response = new DescribeQuorumResponseData();
        if (!Access.broker(request.connection().identity(), Operation.DESCRIBE)) {
            Errors denied = Errors.CLUSTER_AUTHORIZATION_FAILED;
            request.respond(response.setErrorCode(denied.code()).setErrorMessage(denied.message()));
            return;
        }
        MetadataQuorum quorum = services.broker().metadataQuorum();
        for (var topic : request.message().topics()) {
            var described = new TopicData().setTopicName(topic.topicName());
            response.topics().add(described);
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                described
                        .partitions()
                        .add(
                                topic.topicName().equals(METADATA_TOPIC) && index == 0
                                        ? describe(quorum)
                                        : failed(Errors.UNKNOWN_TOPIC_OR_PARTITION)
                                                .setPartitionIndex(index));
            }
        }
        if (request.version() >= WITH_NODES) {
            quorum.voters().forEach(voter -> response.nodes().add(node(voter)));
        }
        request.respond(response);
    }

    private PartitionData describe(MetadataQuorum quorum) {
        if (quorum.leader() < 0) {
            return failed(Errors.LEADER_NOT_AVAILABLE);
        }
        var described =
                new PartitionData()
                        .setLeaderId(quorum.leader())
                        .setLeaderEpoch((int) quorum.term());
        long now = services.clock().wallMillis();
        for (Voter voter : quorum.voters()) {
            boolean leads = voter.id() == quorum.leader();
            if (leads) {
                described.setHighWatermark(voter.committed());
            }
            described
                    .currentVoters()
                    .add(
                            new ReplicaState()
                                    .setReplicaId(voter.id())
                                    .setLogEndOffset(voter.committed())
                                    .setLastFetchTimestamp(leads ? now : -1)
                                    .setLastCaughtUpTimestamp(leads ? now : -1));
        }
        return described;
    }

    private static PartitionData failed(Errors error) {
        return new PartitionData().setErrorCode(error.code()).setErrorMessage(error.message());
    }

    /**
     * Describes a voter without listeners, because voters do not communicate through the Kafka
     * protocol.
     */
    private static Node node(Voter voter) {
        return new Node().setNodeId(voter.id());
    }
}
