// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import static io.mortise.protocol.rocketmq.grpc.StatusException.require;

import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

/**
 * Implements the gRPC methods that read by offset. Offsets are shared with the remoting consumers
 * of the same group.
 */
record PullMethods(Services services, RequestResolver lookups) {
    void pull(Request request) {
        var pull = Requests.PullMessage.read(request.bytes());
        GroupId group = lookups.group(request, pull.group());
        services.groups().requireConsuming(group);
        Partition partition = partition(request, pull.queue());
        require(pull.batchSize() > 0, Code.BAD_REQUEST, "batch_size must be at least 1");
        long offset = services.offsets().resume(group, partition, pull.offset());
        if (offset < partition.logStartOffset() || offset > partition.highWatermark()) {
            throw new StatusException(
                    Code.ILLEGAL_OFFSET,
                    "the offset is outside the queue's range of %d to %d"
                            .formatted(partition.logStartOffset(), partition.highWatermark()));
        }
        Filter filter = lookups.filter(pull.filter());
        new PullCall(services, request, pull, partition, filter, offset)
                .start(RequestResolver.waitMillis(request, pull.pollMillis()));
    }

    void updateOffset(Request request) {
        var update = Requests.GroupOffset.read(request.bytes());
        GroupId group = lookups.group(request, update.group());
        Topic topic = lookups.readable(request, update.queue().topic());
        require(update.offset() >= 0, Code.ILLEGAL_OFFSET, "the offset must not be negative");
        services.offsets().admit(group, topic);
        services.offsets().commitConsumed(group, topic, update.queue().id(), update.offset());
        request.answer(
                services.offsets().durable(group).thenApply(_ -> Responses.status(Status.OK)));
    }

    void getOffset(Request request) {
        var get = Requests.GroupOffset.read(request.bytes());
        GroupId group = lookups.group(request, get.group());
        long offset =
                services.offsets()
                        .get(
                                group,
                                lookups.readable(request, get.queue().topic()),
                                get.queue().id());
        require(offset >= 0, Code.OFFSET_NOT_FOUND, "the group has no offset in that queue");
        request.answer(Responses.offset(offset));
    }

    void queryOffset(Request request) {
        var query = Requests.QueryOffset.read(request.bytes());
        Partition partition = partition(request, query.queue());
        switch (query.policy()) {
            case Requests.QueryOffset.BEGINNING ->
                    request.answer(Responses.offset(partition.logStartOffset()));
            case Requests.QueryOffset.END ->
                    request.answer(Responses.offset(partition.lastStableOffset()));
            case Requests.QueryOffset.TIMESTAMP -> {
                require(
                        query.timestampMillis() >= 0,
                        Code.BAD_REQUEST,
                        "the policy TIMESTAMP needs a timestamp");
                partition.offsetForTimestamp(
                        query.timestampMillis(),
                        request.loop(),
                        (offset, _, _, refusal) ->
                                request.answer(
                                        refusal != null
                                                ? Responses.status(
                                                        StatusException.statusOf(refusal))
                                                : Responses.offset(
                                                        offset < 0
                                                                ? partition.lastStableOffset()
                                                                : offset)));
            }
            default ->
                    throw new StatusException(
                            Code.BAD_REQUEST, "unknown offset query policy " + query.policy());
        }
    }

    private Partition partition(Request request, Requests.MessageQueue queue) {
        return Catalog.partition(lookups.readable(request, queue.topic()), queue.id());
    }
}
