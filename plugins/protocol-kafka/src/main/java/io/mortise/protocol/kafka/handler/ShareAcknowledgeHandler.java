// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.share.Acknowledgement;
import io.mortise.protocol.kafka.share.PartitionId;
import io.mortise.protocol.kafka.share.ShareScope;
import io.mortise.protocol.kafka.share.ShareSession;
import io.mortise.protocol.kafka.share.ShareSessions;

import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Handles ShareAcknowledge, and responds when the acknowledgements are durable. */
final class ShareAcknowledgeHandler extends ShareSessionHandler<ShareAcknowledgeRequestData> {
    ShareAcknowledgeHandler(
            Services services, GroupCoordinators coordinators, ShareSessions sessions) {
        super(services, coordinators, sessions);
    }

    @Override
    Call call(ShareAcknowledgeRequestData asked) {
        var call =
                new Call(
                        asked.groupId(),
                        asked.memberId(),
                        asked.shareSessionEpoch(),
                        asked.isRenewAck());
        for (var topic : asked.topics()) {
            for (var partition : topic.partitions()) {
                // The response includes a partition even if it has no acknowledgements.
                var all = call.of(topic.topicId(), partition.partitionIndex());
                for (var it : partition.acknowledgementBatches()) {
                    all.add(
                            new Acknowledgement(
                                    it.firstOffset(), it.lastOffset(), it.acknowledgeTypes()));
                }
            }
        }
        return call;
    }

    @Override
    Errors fault(ShareAcknowledgeRequestData asked, Call call) {
        return call.epoch() == ShareSessions.FIRST_EPOCH
                ? Errors.INVALID_SHARE_SESSION_EPOCH
                : Errors.NONE;
    }

    @Override
    void serve(
            Request<ShareAcknowledgeRequestData> request,
            ShareSession session,
            CompletionStage<Map<PartitionId, ApiError>> acknowledged,
            ShareScope scope) {
        acknowledged.thenAccept(
                outcomes ->
                        request.respond(
                                response(outcomes)
                                        .setAcquisitionLockTimeoutMs(
                                                scope.settings().lockMillis())));
    }

    private static ShareAcknowledgeResponseData response(Map<PartitionId, ApiError> outcomes) {
        var response = new ShareAcknowledgeResponseData();
        outcomes.forEach(
                (partition, outcome) -> {
                    var topic = response.responses().find(partition.topicId());
                    if (topic == null) {
                        topic = new ShareAcknowledgeTopicResponse().setTopicId(partition.topicId());
                        response.responses().add(topic);
                    }
                    topic.partitions()
                            .add(
                                    new PartitionData()
                                            .setPartitionIndex(partition.index())
                                            .setErrorCode(outcome.error().code())
                                            .setErrorMessage(outcome.message()));
                });
        return response;
    }

    @Override
    ApiMessage failed(Request<ShareAcknowledgeRequestData> request, Errors error) {
        return new ShareAcknowledgeResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
