// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.Transactions;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Handles WriteTxnMarkers, with which an administrator aborts a transaction (KIP-664). Unlike
 * Kafka's coordinator, Mortise's does not use this request, so commit markers are refused.
 */
record WriteTxnMarkersHandler(Services services, TransactionCalls calls)
        implements RequestHandler<WriteTxnMarkersRequestData> {
    @Override
    public void handle(Request<WriteTxnMarkersRequestData> request) {
        Identity client = request.connection().identity();
        boolean allowed =
                Access.cluster(client, Operation.ALTER)
                        || Access.cluster(client, Operation.CLUSTER_ACTION);
        var response = new WriteTxnMarkersResponseData();
        var completions = new Completions();
        for (WritableTxnMarker marker : request.message().markers()) {
            var ofMarker = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            response.markers().add(ofMarker);
            for (var topic : marker.topics()) {
                var ofTopic = new WritableTxnMarkerTopicResult().setName(topic.name());
                ofMarker.topics().add(ofTopic);
                for (int index : topic.partitionIndexes()) {
                    var result = new WritableTxnMarkerPartitionResult().setPartitionIndex(index);
                    ofTopic.partitions().add(result);
                    completions.add(
                            allowed
                                    ? abort(request, marker, topic.name(), index)
                                    : refuse(Errors.CLUSTER_AUTHORIZATION_FAILED),
                            error -> result.setErrorCode(error.code()),
                            (error, _) -> result.setErrorCode(error.code()));
                }
            }
        }
        completions.then(() -> request.respond(response));
    }

    private CompletableFuture<Errors> abort(
            Request<?> request, WritableTxnMarker marker, String topic, int index) {
        PartitionLookup found =
                PartitionLookup.of(services.find(request.connection(), topic), index);
        Partition partition = found.partition();
        Errors error = partition == null ? found.error() : judge(marker, partition);
        if (partition == null || error != Errors.NONE) {
            return refuse(error);
        }
        return calls.coordinator(request)
                .thenCompose(it -> it.abort(partition, marker.producerId()))
                .exceptionally(Transactions::errorOf);
    }

    /**
     * Checks that the marker aborts an open transaction, so that a mistake cannot fence a producer
     * or end its next transaction.
     */
    private static Errors judge(WritableTxnMarker marker, Partition partition) {
        if (marker.transactionResult()) {
            return Errors.INVALID_REQUEST;
        }
        Partition.Producer producer =
                partition.producers().stream()
                        .filter(it -> it.id() == marker.producerId())
                        .findAny()
                        .orElse(null);
        if (producer == null || producer.transactionStartOffset() < 0) {
            return Errors.INVALID_TXN_STATE;
        }
        if (marker.producerEpoch() != producer.epoch()) {
            return Errors.INVALID_PRODUCER_EPOCH;
        }
        return marker.coordinatorEpoch() < producer.coordinatorEpoch()
                ? Errors.TRANSACTION_COORDINATOR_FENCED
                : Errors.NONE;
    }

    private static CompletableFuture<Errors> refuse(Errors error) {
        return CompletableFuture.completedFuture(error);
    }

    /** Returns the outcomes in a response, for the audit log. */
    static List<AdminOutcome> outcomes(WriteTxnMarkersResponseData answer) {
        List<AdminOutcome> outcomes = new ArrayList<>();
        for (var marker : answer.markers()) {
            for (var topic : marker.topics()) {
                for (var it : topic.partitions()) {
                    var details =
                            Map.of(
                                    "partition",
                                    "" + it.partitionIndex(),
                                    "producer",
                                    "" + marker.producerId());
                    outcomes.add(
                            new AdminOutcome(
                                    "topic " + topic.name(),
                                    Errors.forCode(it.errorCode()),
                                    details));
                }
            }
        }
        return outcomes;
    }
}
