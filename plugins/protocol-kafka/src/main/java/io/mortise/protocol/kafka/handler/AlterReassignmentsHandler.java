// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Handles AlterPartitionReassignments (KIP-455). Every node stores every partition, so that
 * assignment succeeds immediately and any other is refused.
 */
public final class AlterReassignmentsHandler
        implements RequestHandler<AlterPartitionReassignmentsRequestData> {
    private final Services services;

    public AlterReassignmentsHandler(Services services) {
        this.services = services;
    }

    @Override
    public void handle(Request<AlterPartitionReassignmentsRequestData> request) {
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setAllowReplicationFactorChange(
                                request.message().allowReplicationFactorChange());
        boolean allowed = Access.cluster(request.connection().identity(), Operation.ALTER);
        Errors overall = allowed ? Errors.NONE : Errors.CLUSTER_AUTHORIZATION_FAILED;
        for (ReassignableTopic asked : request.message().topics()) {
            Topic topic = services.find(request.connection(), asked.name());
            var results = new ReassignableTopicResponse().setName(asked.name());
            response.responses().add(results);
            for (ReassignablePartition partition : asked.partitions()) {
                // The Java client expects a result for each partition, even if the whole request is
                // refused.
                ApiError outcome = allowed ? reassign(topic, partition) : new ApiError(overall);
                results.partitions()
                        .add(
                                new ReassignablePartitionResponse()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(outcome.error().code())
                                        .setErrorMessage(outcome.message()));
            }
        }
        request.respond(response.setErrorCode(overall.code()).setErrorMessage(overall.message()));
    }

    private ApiError reassign(@Nullable Topic topic, ReassignablePartition asked) {
        int index = asked.partitionIndex();
        List<Integer> all = services.broker().replicas().all();
        if (topic == null || index < 0 || index >= topic.partitionCount()) {
            return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (asked.replicas() == null) { // null requests a cancellation
            return new ApiError(Errors.NO_REASSIGNMENT_IN_PROGRESS);
        } else if (!topic.ledHere(index)) {
            return new ApiError(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "the partition is stored on another node, and moving partitions is not "
                            + "supported");
        } else if (!Brokers.isFullAssignment(services.broker(), asked.replicas())) {
            return new ApiError(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    (all.size() == 1
                                    ? "a partition has one replica"
                                    : "every node stores every partition")
                            + ", so only the assignment "
                            + all
                            + " is possible");
        }
        return ApiError.NONE;
    }
}
