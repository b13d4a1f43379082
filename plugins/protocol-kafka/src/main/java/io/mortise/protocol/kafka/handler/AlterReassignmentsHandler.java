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
import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Reassignments (KIP-455). A partition has one replica, on this node: an assignment that says so is
 * complete at once, and any other is refused.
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
        if (!Access.cluster(request.connection().identity(), Operation.ALTER)) {
            Errors denied = Errors.CLUSTER_AUTHORIZATION_FAILED;
            request.respond(response.setErrorCode(denied.code()).setErrorMessage(denied.message()));
            return;
        }
        for (ReassignableTopic asked : request.message().topics()) {
            Topic topic = services.find(request.connection(), asked.name());
            var results = new ReassignableTopicResponse().setName(asked.name());
            response.responses().add(results);
            for (ReassignablePartition partition : asked.partitions()) {
                results.partitions().add(reassign(topic, partition));
            }
        }
        request.respond(response.setErrorMessage(null));
    }

    private ReassignablePartitionResponse reassign(
            @Nullable Topic topic, ReassignablePartition asked) {
        var result = new ReassignablePartitionResponse().setPartitionIndex(asked.partitionIndex());
        List<Integer> self = List.of(services.broker().self().id());
        Errors unknown = Errors.UNKNOWN_TOPIC_OR_PARTITION;
        if (topic == null || PartitionLookup.of(topic, asked.partitionIndex()).error() == unknown) {
            return result.setErrorCode(unknown.code()).setErrorMessage(unknown.message());
        } else if (asked.replicas() == null) { // cancels
            Errors none = Errors.NO_REASSIGNMENT_IN_PROGRESS;
            return result.setErrorCode(none.code()).setErrorMessage(none.message());
        } else if (!topic.ledHere(asked.partitionIndex())) {
            return result.setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
                    .setErrorMessage(
                            "another node keeps the partition, and partitions do not move");
        } else if (!asked.replicas().equals(self)) {
            return result.setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
                    .setErrorMessage(
                            "a partition has one replica here: only the assignment "
                                    + self
                                    + " is possible");
        }
        return result.setErrorMessage(null);
    }
}
