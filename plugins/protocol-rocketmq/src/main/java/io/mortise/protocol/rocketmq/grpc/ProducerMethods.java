// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import static io.mortise.protocol.rocketmq.grpc.StatusException.require;

import io.mortise.protocol.rocketmq.core.Sender;
import io.mortise.protocol.rocketmq.core.Sent;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Message;
import io.mortise.protocol.rocketmq.grpc.wire.MessageType;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Implements the gRPC methods of producers. */
record ProducerMethods(Services services) {
    /** Stores the request's messages atomically in the queue of the first message. */
    void send(Request request) {
        List<Message> messages = Requests.SendMessage.read(request.bytes()).messages();
        require(!messages.isEmpty(), Code.MESSAGE_CORRUPTED, "the request contains no messages");
        Message first = messages.getFirst();
        String name = request.session().names().topic(first.topic());
        Topic topic = services.catalog().find(request.caller(), Operation.WRITE, name);
        MessageType type = GrpcMapping.typeOf(first);
        List<RocketMessage> converted = convert(request, messages, type);
        if (topic != null
                && !GrpcMapping.acceptedTypes(services.catalog().settings(topic)).contains(type)) {
            throw new StatusException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "topic '%s' accepts only messages of type %s, not %s"
                            .formatted(
                                    name, services.catalog().settings(topic).messageType(), type));
        }
        if (type == MessageType.TRANSACTION) {
            request.session().produces(first.topic());
        }
        // Each client hashes message groups differently, so the broker chooses the queue for FIFO
        // messages.
        int queueId =
                type == MessageType.FIFO
                                || topic == null
                                || first.queueId()
                                        >= services.catalog().settings(topic).writeQueues(topic)
                        ? Sender.ANY_QUEUE
                        : first.queueId();
        List<String> ids = messages.stream().map(Message::id).toList();
        request.session()
                .client()
                .send(
                        request,
                        name,
                        queueId,
                        converted,
                        sent -> Responses.sent(entries(ids, sent, type)));
    }

    private List<RocketMessage> convert(Request request, List<Message> messages, MessageType type) {
        Message first = messages.getFirst();
        long now = services.clock().wallMillis();
        int room = services.settings().maxMessageBytes();
        List<RocketMessage> converted = new ArrayList<>(messages.size());
        for (Message each : messages) {
            require(
                    each.topic().equals(first.topic())
                            && each.group().equals(first.group())
                            && GrpcMapping.typeOf(each) == type,
                    Code.MESSAGE_CORRUPTED,
                    "all messages of a request must have the same topic, type and message group");
            if (each.deliveryMillis() - now > services.settings().maxDelayMillis()) {
                throw new StatusException(
                        Code.ILLEGAL_DELIVERY_TIME,
                        "the delivery time exceeds the maximum delay of "
                                + services.settings().maxDelayMillis() / 1000
                                + " s (timerMaxDelaySec)");
            }
            DecodedBody body = DecodedBody.of(each, room);
            RocketMessage message =
                    GrpcMapping.fromClient(
                            each,
                            request.session().names().topic(each.topic()),
                            body,
                            request.session().client().remote(),
                            now);
            room -= body.chargedBytes();
            if (room < 0) {
                throw new StatusException(
                        Code.MESSAGE_BODY_TOO_LARGE,
                        "the message bodies of a request must not exceed "
                                + services.settings().maxMessageBytes()
                                + " bytes (maxMessageSize)");
            }
            converted.add(message);
        }
        return converted;
    }

    private static List<Responses.Sent> entries(List<String> ids, Sent sent, MessageType type) {
        String transactionId = type == MessageType.TRANSACTION ? Long.toString(sent.offset()) : "";
        List<Responses.Sent> entries = new ArrayList<>(ids.size());
        for (String id : ids) {
            long offset = sent.held() ? 0 : sent.offset() + entries.size();
            entries.add(
                    new Responses.Sent(
                            Status.OK,
                            id,
                            transactionId,
                            offset,
                            Objects.requireNonNullElse(sent.recallHandle(), "")));
        }
        return entries;
    }

    void endTransaction(Request request) {
        var end = Requests.EndTransaction.read(request.bytes());
        String name = request.session().names().topic(end.topic());
        services.catalog().require(request.caller(), Operation.WRITE, name);
        require(
                end.transactionId().matches("[0-9]{1,18}"),
                Code.INVALID_TRANSACTION_ID,
                "the transaction id was not issued by this broker");
        if (!end.commit() && !end.rollback()) {
            request.answer(Status.OK); // the transaction will be checked again
            return;
        }
        // As in RocketMQ, ending a transaction twice is not an error: a transaction check may
        // already have decided it.
        request.answer(
                services.halfMessages()
                        .end(
                                request.caller(),
                                name,
                                Long.parseLong(end.transactionId()),
                                end.messageId(),
                                end.commit())
                        .thenApply(_ -> Responses.status(Status.OK)));
    }

    void recall(Request request) {
        var recall = Requests.RecallMessage.read(request.bytes());
        request.answer(
                services.delays()
                        .recall(
                                request.caller(),
                                request.session().names().topic(recall.topic()),
                                recall.handle())
                        .thenApply(Responses::text));
    }
}
