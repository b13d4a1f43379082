// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles ElectLeaders. A partition's only replica is its preferred leader, so either no election
 * is needed or no leader is available.
 */
public final class ElectLeadersHandler implements RequestHandler<ElectLeadersRequestData> {
    private final Services services;

    public ElectLeadersHandler(Services services) {
        this.services = services;
    }

    @Override
    public void handle(Request<ElectLeadersRequestData> request) {
        var response = new ElectLeadersResponseData();
        Errors refusal = refusal(request);
        if (request.version() > 0) { // version 0 has only per-partition errors
            response.setErrorCode(refusal.code());
        }
        if (request.message().topicPartitions() != null) {
            electNamed(request, refusal, response);
        } else if (refusal == Errors.NONE) {
            electAll(request, response);
        }
        request.respond(response);
    }

    private static Errors refusal(Request<ElectLeadersRequestData> request) {
        if (!Access.cluster(request.connection().identity(), Operation.ALTER)) {
            return Errors.CLUSTER_AUTHORIZATION_FAILED;
        }
        byte type = request.message().electionType();
        boolean known = type == ElectionType.PREFERRED.value || type == ElectionType.UNCLEAN.value;
        return known ? Errors.NONE : Errors.INVALID_REQUEST;
    }

    private void electNamed(
            Request<ElectLeadersRequestData> request,
            Errors refusal,
            ElectLeadersResponseData response) {
        for (TopicPartitions asked : request.message().topicPartitions()) {
            Topic topic = services.find(request.connection(), asked.topic());
            var results = new ReplicaElectionResult().setTopic(asked.topic());
            response.replicaElectionResults().add(results);
            for (int index : asked.partitions()) {
                Errors outcome =
                        refusal == Errors.NONE ? outcome(request.message(), topic, index) : refusal;
                results.partitionResult().add(result(index, outcome));
            }
        }
    }

    /** Reports on all partitions, omitting those that need no election, as Kafka does. */
    private void electAll(
            Request<ElectLeadersRequestData> request, ElectLeadersResponseData response) {
        for (Topic topic : services.topics().all(Services.tenant(request.connection()))) {
            var results = new ReplicaElectionResult().setTopic(topic.name());
            for (int index = 0; index < topic.partitionCount(); index++) {
                Errors outcome = outcome(request.message(), topic, index);
                if (outcome != Errors.ELECTION_NOT_NEEDED) {
                    results.partitionResult().add(result(index, outcome));
                }
            }
            if (Services.visible(topic) && !results.partitionResult().isEmpty()) {
                response.replicaElectionResults().add(results);
            }
        }
    }

    private static Errors outcome(ElectLeadersRequestData asked, @Nullable Topic topic, int index) {
        return switch (PartitionLookup.of(topic, index).error()) {
            case NONE -> Errors.ELECTION_NOT_NEEDED;
            case UNKNOWN_TOPIC_OR_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            default ->
                    asked.electionType() == ElectionType.PREFERRED.value
                            ? Errors.PREFERRED_LEADER_NOT_AVAILABLE
                            : Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
        };
    }

    private static PartitionResult result(int index, Errors outcome) {
        return new PartitionResult()
                .setPartitionId(index)
                .setErrorCode(outcome.code())
                .setErrorMessage(outcome.message());
    }
}
