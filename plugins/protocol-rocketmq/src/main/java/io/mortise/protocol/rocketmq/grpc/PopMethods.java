// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import static io.mortise.protocol.rocketmq.grpc.StatusException.require;

import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.pop.Poll;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.protocol.rocketmq.pop.Popped;
import io.mortise.protocol.rocketmq.pop.Receipt;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Implements the gRPC methods of push consumers and simple consumers. */
record PopMethods(Services services, RequestResolver lookups, PopQueues pop) {
    static final Status NO_MESSAGE = new Status(Code.MESSAGE_NOT_FOUND, "no new message");

    private static final long TOPIC_CHECK_MILLIS = 200;
    private static final Status STALE =
            new Status(
                    Code.INVALID_RECEIPT_HANDLE,
                    "the receipt handle is not valid for this group and topic, or its message"
                            + " became visible again");

    void receive(Request request) {
        var receive = Requests.ReceiveMessage.read(request.bytes());
        receive(request, receive, RequestResolver.waitMillis(request, receive.pollMillis()));
    }

    private void receive(Request request, Requests.ReceiveMessage receive, long waitMillis) {
        GroupId group = lookups.group(request, receive.group());
        services.groups().requireConsuming(group);
        String name = request.session().names().topic(receive.topic());
        Topic topic = services.catalog().find(request.caller(), Operation.READ, name);
        if (topic == null) {
            if (!request.session().expectsTopics()
                    || !services.catalog().mayCreateAutomatically(request.caller(), name)) {
                throw Catalog.unknown(name);
            }
            awaitTopic(request, receive, waitMillis);
            return;
        }
        require(receive.batchSize() > 0, Code.BAD_REQUEST, "batch_size must be at least 1");
        if (!receive.autoRenew()) {
            checkInvisible(receive.invisibleMillis(), 1);
        }
        var poll =
                new Poll(
                        request.loop(),
                        lookups.filter(receive.filter()),
                        receive.batchSize(),
                        waitMillis,
                        (messages, refusal) ->
                                answer(request, receive.topic(), topic, messages, refusal));
        if (receive.autoRenew()) {
            poll.heldBy(request.session().holder());
        } else {
            poll.invisibleFor(receive.invisibleMillis());
        }
        poll.chargedTo(request.caller());
        poll.authorizedBy(services.catalog().consumingCheck(request.caller(), group, name));
        poll.checking(new OriginCheck(request.caller(), services.names(), topic));
        request.call().onEnd(poll::cancel);
        pop.poll(group, topic, false, poll.attempt(receive.attemptId()));
    }

    /**
     * Waits for a topic that the first send will create. Until then, the consumer sees it as empty.
     */
    private void awaitTopic(Request request, Requests.ReceiveMessage receive, long waitMillis) {
        Runnable retry =
                () -> {
                    if (request.call().ended()) {
                        return;
                    }
                    try {
                        require(
                                waitMillis > TOPIC_CHECK_MILLIS,
                                NO_MESSAGE.code(),
                                NO_MESSAGE.message());
                        receive(request, receive, waitMillis - TOPIC_CHECK_MILLIS);
                    } catch (RuntimeException failure) {
                        request.answer(StatusException.statusOf(failure));
                    }
                };
        var _ = request.loop().schedule(retry, TOPIC_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void answer(
            Request request,
            Resource name,
            Topic topic,
            List<Popped> messages,
            @Nullable Refusal refusal) {
        Status status =
                !messages.isEmpty()
                        ? Status.OK
                        : refusal == null || refusal.reason() == Reason.UNKNOWN_RESOURCE
                                ? NO_MESSAGE
                                : StatusException.statusOf(refusal);
        request.call().send(Responses.status(status));
        for (Popped each : messages) {
            request.call()
                    .send(
                            GrpcMapping.response(
                                    request,
                                    name,
                                    topic,
                                    each.receipt().partition(),
                                    each.message(),
                                    GrpcMapping.stored(each)));
        }
        request.answer(Responses.deliveryTime(services.clock().wallMillis()));
    }

    private static void checkInvisible(long millis, long least) {
        if (millis < least || millis > Poll.MAX_INVISIBLE_MILLIS) {
            throw new StatusException(
                    Code.ILLEGAL_INVISIBLE_TIME,
                    "invisible_duration must be from " + least + " ms to 12 h");
        }
    }

    void acknowledge(Request request) {
        var ack = Requests.AckMessage.read(request.bytes());
        GroupId group = lookups.group(request, ack.group());
        Topic topic = lookups.readable(request, ack.topic());
        require(!ack.entries().isEmpty(), Code.BAD_REQUEST, "the request contains no entries");
        List<CompletableFuture<Boolean>> results = new ArrayList<>();
        for (Requests.Handle entry : ack.entries()) {
            Receipt receipt = Receipt.parse(entry.receiptHandle());
            results.add(
                    receipt == null
                            ? CompletableFuture.completedFuture(false)
                            : pop.acknowledge(group, topic, receipt, request.loop())
                                    .toCompletableFuture());
        }
        request.answer(
                CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                        .thenApply(
                                _ ->
                                        Responses.acknowledged(
                                                ack.entries(),
                                                results.stream()
                                                        .map(
                                                                each ->
                                                                        each.resultNow()
                                                                                ? Status.OK
                                                                                : STALE)
                                                        .toList())));
    }

    void changeInvisibleDuration(Request request) {
        var change = Requests.ChangeInvisibleDuration.read(request.bytes());
        GroupId group = lookups.group(request, change.group());
        Topic topic = lookups.readable(request, change.topic());
        checkInvisible(change.invisibleMillis(), 0);
        request.answer(
                pop.changeInvisibleTime(
                                group,
                                topic,
                                receipt(change.receiptHandle()),
                                change.invisibleMillis(),
                                request.loop())
                        .thenApply(
                                renewed ->
                                        renewed == null
                                                ? Responses.status(STALE)
                                                : Responses.text(renewed.handle())));
    }

    /**
     * Moves a message to the dead-letter topic. Responds with OK even if the client no longer holds
     * the message, because clients retry indefinitely otherwise.
     */
    void forwardToDeadLetters(Request request) {
        var forward = Requests.ForwardToDeadLetterQueue.read(request.bytes());
        GroupId group = lookups.group(request, forward.group());
        Topic topic = lookups.readable(request, forward.topic());
        request.answer(
                pop.reject(group, topic, receipt(forward.receiptHandle()), request.loop())
                        .thenApply(_ -> Responses.status(Status.OK)));
    }

    private static Receipt receipt(String handle) {
        Receipt receipt = Receipt.parse(handle);
        if (receipt == null) {
            throw new StatusException(STALE.code(), STALE.message());
        }
        return receipt;
    }
}
