// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Command;
import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.codec.RequestCode;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Sender;
import io.mortise.protocol.rocketmq.core.Sent;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.Bodies;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Handles producer requests: sending, replying, ending a transaction and recalling a timer message.
 */
final class SendHandler {
    private static final int COMMIT = 8;
    private static final int ROLL_BACK = 12;

    private final Remoting remoting;
    private final Services services;

    SendHandler(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
    }

    void send(Request request, SendFields names) {
        Fields fields = request.fields();
        Caller caller = request.caller();
        String topic = fields.text(names.topic());
        if (topic.equals(NameServer.TEMPLATE_TOPIC)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the topic "
                            + topic
                            + " is the route template for new topics and does not accept messages");
        }
        RocketMessage message = message(request, names);
        if (topic.startsWith(Names.RETRY)) {
            retry(request, names, topic, message);
            return;
        }
        if (message.transactional()) {
            joinGroup(request, HeartbeatHandler.name(fields, names.group()));
        } else if (message.properties().containsKey(Properties.REPLY_TO_CLIENT)) {
            expectReply(request, HeartbeatHandler.name(fields, names.group()), message);
        }
        boolean batch =
                fields.flag(names.batch(), false)
                        || request.command().code() == RequestCode.SEND_BATCH_MESSAGE;
        List<RocketMessage> messages = batch ? Bodies.batch(message) : List.of(message);
        request.forgetCommand();
        request.connection()
                .sender()
                .send(
                        caller,
                        topic,
                        fields.integer(names.queueId()),
                        messages,
                        new Answer(request, messages.size(), message));
    }

    private RocketMessage message(Request request, SendFields names) {
        Fields fields = request.fields();
        int systemFlag = fields.integer(names.systemFlag(), 0);
        byte[] body =
                Bodies.plain(
                        request.command().body(),
                        systemFlag,
                        services.settings().maxMessageBytes(),
                        services.records());
        return new RocketMessage(
                Properties.parse(fields.text(names.properties(), "")),
                body,
                fields.integer(names.flag(), 0),
                fields.number(names.bornMillis(), 0),
                request.connection().connection().remote(),
                fields.integer(names.reconsumeTimes(), 0),
                Bodies.compressed(request.command().body(), systemFlag, body.length));
    }

    /**
     * Registers the producer now, because the first transaction check may be due before its first
     * heartbeat, which can take 30 seconds.
     */
    private void joinGroup(Request request, String name) {
        var group = new GroupId(request.caller().tenant(), name);
        if (!remoting.clients().produces(group, request.connection())) {
            HeartbeatHandler.produce(remoting, request, name, request.connection().address());
        }
    }

    /**
     * Registers the producer now, because the reply may arrive before its first heartbeat. A
     * forwarded request names a client that is already known, and registers nothing.
     */
    private void expectReply(Request request, String name, RocketMessage message) {
        var group = new GroupId(request.caller().tenant(), name);
        if (!remoting.clients().produces(group, request.connection())) {
            String clientId =
                    HeartbeatHandler.name(
                            new Fields(message.properties()), Properties.REPLY_TO_CLIENT);
            if (remoting.clients().producer(group.tenant(), clientId) == null) {
                HeartbeatHandler.produce(remoting, request, name, clientId);
            }
        }
    }

    /**
     * Handles a send to a retry topic. Orderly consumers give up on a message this way, and other
     * consumers use it when sending a message back has failed.
     */
    private void retry(Request request, SendFields names, String topic, RocketMessage message) {
        GroupId group =
                services.groups().admit(request.caller(), topic.substring(Names.RETRY.length()));
        int most =
                request.fields()
                        .integer(
                                names.maxReconsumeTimes(),
                                services.groups().settings(group).retryMaxTimes());
        boolean dead = message.reconsumeTimes() > most || remoting.locks().anyHeldBy(group);
        message.properties().remove(Properties.TRANSACTIONAL);
        if (dead) {
            message.properties()
                    .keySet()
                    .removeAll(
                            Set.of(
                                    Properties.DELAY_LEVEL,
                                    Properties.TIMER_DELAY_MILLIS,
                                    Properties.TIMER_DELAY_SECONDS,
                                    Properties.TIMER_DELIVER_MILLIS));
        }
        request.connection()
                .sender()
                .send(
                        request.caller(),
                        dead ? Names.DEAD_LETTERS + group.name() : topic,
                        Sender.ANY_QUEUE,
                        List.of(message),
                        new Answer(request, 1, message));
    }

    private static final class Answer implements Sender.Outcome {
        private final Request request;
        private final int count;
        private final @Nullable String transactionId;

        Answer(Request request, int count, RocketMessage message) {
            this.request = request;
            this.count = count;
            this.transactionId =
                    message.transactional()
                            ? message.properties().get(Properties.UNIQUE_KEY)
                            : null;
        }

        @Override
        public void sent(Sent sent) {
            String ids =
                    count == 1
                            ? id(sent, 0)
                            : IntStream.range(0, count)
                                    .mapToObj(i -> id(sent, i))
                                    .collect(Collectors.joining(","));
            request.reply(
                    "msgId",
                    ids,
                    "queueId",
                    sent.partition(),
                    "queueOffset",
                    sent.offset(),
                    "transactionId",
                    transactionId,
                    "recallHandle",
                    sent.recallHandle(),
                    Properties.REGION,
                    Properties.DEFAULT_REGION,
                    Properties.TRACE_ON,
                    "true");
        }

        private String id(Sent sent, int index) {
            return MessageIds.text(
                    request.connection().storeHost(),
                    sent.held()
                            ? MessageIds.held(sent.offset() + index)
                            : MessageIds.position(
                                    sent.topic(), sent.partition(), sent.offset() + index));
        }

        @Override
        public void refused(Refusal refusal) {
            request.refuse(refusal);
        }
    }

    /**
     * Pushes a reply to the producer that is waiting for it. The reply is not stored, because no
     * other client could use it.
     */
    void reply(Request request, SendFields names) {
        Fields fields = request.fields();
        String topic = fields.text(names.topic());
        request.caller()
                .require(
                        Operation.WRITE,
                        ResourceType.TOPIC,
                        services.names().stored(NameServer.replyTopic(services.settings())));
        RocketMessage message = message(request, names);
        String clientId = message.properties().getOrDefault(Properties.REPLY_TO_CLIENT, "");
        Member requester = remoting.clients().producer(request.caller().tenant(), clientId);
        if (requester == null) {
            throw new Rejection(
                    ResponseCode.SYSTEM_ERROR,
                    "cannot deliver the reply: the client '" + clientId + "' is not connected");
        }
        long now = services.clock().wallMillis();
        message.properties().put("PUSH_REPLY_TIME", Long.toString(now));
        InetSocketAddress store = requester.connection().storeHost();
        int queueId = fields.integer(names.queueId());
        CompletionStage<Command> pushed =
                requester
                        .connection()
                        .call(
                                RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
                                message.body(),
                                "producerGroup",
                                fields.text(names.group()),
                                "topic",
                                topic,
                                "defaultTopic",
                                NameServer.TEMPLATE_TOPIC,
                                "defaultTopicQueueNums",
                                1,
                                "queueId",
                                queueId,
                                "sysFlag",
                                0,
                                "bornTimestamp",
                                message.bornMillis(),
                                "flag",
                                message.flag(),
                                "properties",
                                Properties.text(message.properties()),
                                "reconsumeTimes",
                                message.reconsumeTimes(),
                                "bornHost",
                                request.connection().address(),
                                "storeHost",
                                store.getAddress().getHostAddress() + ":" + store.getPort(),
                                "storeTimestamp",
                                now);
        request.forgetCommand();
        request.after(
                pushed,
                response -> {
                    if (response.code() != ResponseCode.SUCCESS) {
                        throw new Rejection(
                                ResponseCode.SYSTEM_ERROR,
                                "the client '"
                                        + clientId
                                        + "' did not accept the reply: "
                                        + response.remark());
                    }
                    request.reply("msgId", "0", "queueId", queueId, "queueOffset", 0);
                });
    }

    void endTransaction(Request request) {
        Fields fields = request.fields();
        int decision = fields.integer("commitOrRollback");
        if (decision != COMMIT && decision != ROLL_BACK) {
            request.reply(); // the outcome is unknown, so the transaction will be checked later
            return;
        }
        long id = MessageIds.heldId(fields.number("commitLogOffset"));
        CompletionStage<Boolean> ended =
                id < 0
                        ? completedFuture(false)
                        : services.halfMessages()
                                .end(
                                        request.caller(),
                                        fields.text("producerGroup"),
                                        id,
                                        fields.text("msgId", ""),
                                        decision == COMMIT);
        request.after(
                ended,
                found -> {
                    if (!found) {
                        throw new RefusedException(
                                Reason.INVALID_TRANSACTION,
                                "the group has no such undecided half message");
                    }
                    request.reply();
                });
    }

    void recall(Request request) {
        request.after(
                services.delays()
                        .recall(
                                request.caller(),
                                request.fields().text("topic"),
                                request.fields().text("recallHandle")),
                id -> request.reply("msgId", id));
    }
}
