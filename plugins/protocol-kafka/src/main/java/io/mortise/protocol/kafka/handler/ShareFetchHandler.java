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

import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Handles ShareFetch, which applies a member's acknowledgements and acquires new records for it.
 */
final class ShareFetchHandler extends ShareSessionHandler<ShareFetchRequestData> {
    /**
     * The highest acquire mode, record_limit. The record limit is also enforced in batch_optimized
     * mode.
     */
    private static final byte RECORD_LIMIT = 1;

    ShareFetchHandler(Services services, GroupCoordinators coordinators, ShareSessions sessions) {
        super(services, coordinators, sessions);
    }

    @Override
    Call call(ShareFetchRequestData asked) {
        var call =
                new Call(
                        asked.groupId(),
                        asked.memberId(),
                        asked.shareSessionEpoch(),
                        asked.isRenewAck());
        for (var topic : asked.topics()) {
            for (var partition : topic.partitions()) {
                for (var it : partition.acknowledgementBatches()) {
                    call.of(topic.topicId(), partition.partitionIndex())
                            .add(
                                    new Acknowledgement(
                                            it.firstOffset(),
                                            it.lastOffset(),
                                            it.acknowledgeTypes()));
                }
            }
        }
        return call;
    }

    @Override
    Errors fault(ShareFetchRequestData asked, Call call) {
        boolean settlesFirst =
                call.epoch() == ShareSessions.FIRST_EPOCH && !call.acknowledgements().isEmpty();
        // KIP-1222: waiting for records would use up the lock that was just renewed.
        boolean renewsAndFetches =
                call.renewing()
                        && (asked.maxBytes()
                                        | asked.minBytes()
                                        | asked.maxRecords()
                                        | asked.maxWaitMs())
                                != 0;
        boolean unknownMode =
                asked.shareAcquireMode() < 0 || asked.shareAcquireMode() > RECORD_LIMIT;
        return settlesFirst || renewsAndFetches || unknownMode
                ? Errors.INVALID_REQUEST
                : Errors.NONE;
    }

    @Override
    void serve(
            Request<ShareFetchRequestData> request,
            ShareSession session,
            CompletionStage<Map<PartitionId, ApiError>> acknowledged,
            ShareScope scope) {
        session.fetch(request, acknowledged, scope);
    }

    @Override
    ApiMessage failed(Request<ShareFetchRequestData> request, Errors error) {
        return new ShareFetchResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
