// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.mapping.StoredMessageEncoder;
import io.mortise.protocol.rocketmq.pop.Poll;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.protocol.rocketmq.pop.Popped;
import io.mortise.protocol.rocketmq.pop.Receipt;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Handles remoting POP requests: receiving messages, acknowledging them and changing their
 * invisible time.
 */
final class PopHandler {
    /** The {@code initMode} value that starts consumption at the first message. */
    private static final int FROM_MIN = 0;

    /**
     * The maximum number of messages that one batch request can acknowledge, across all its
     * entries.
     */
    private static final int MAX_ACKNOWLEDGED = 65_536;

    private final Services services;
    private final PopQueues queues;

    PopHandler(Remoting remoting) {
        this.services = remoting.services();
        this.queues = remoting.pop();
    }

    /** Pops messages from all queues of the topic, regardless of the requested queue id. */
    void pop(Request request) {
        Fields fields = request.fields();
        GroupId group = group(request, fields.text("consumerGroup"));
        services.groups().requireConsuming(group);
        Topic topic = topic(request, fields.text("topic"));
        long invisibleMillis = invisibleMillis(fields, 1);
        boolean earliest = fields.integer("initMode", -1) == FROM_MIN;
        if (!request.connection().takesMessages()) {
            throw new Rejection(
                    ResponseCode.POLLING_FULL,
                    "the client has too many unread responses; retry after reading them");
        }
        var waiting = new Waiting(request, topic);
        var poll =
                new Poll(
                        request.connection().loop(),
                        filter(fields),
                        fields.integer("maxMsgNums"),
                        fields.number("pollTime", 0),
                        waiting);
        waiting.open = request.connection().whileOpen(poll::giveUp);
        poll.attempt(fields.text("attemptId", "")).chargedTo(request.caller());
        poll.authorizedBy(
                services.catalog().consumingCheck(request.caller(), group, fields.text("topic")));
        poll.checking(new OriginCheck(request.caller(), services.names(), topic));
        request.forgetCommand();
        queues.poll(
                group,
                topic,
                earliest,
                poll.invisibleFor(invisibleMillis).inOrder(fields.flag("order", false)));
    }

    private Filter filter(Fields fields) {
        try {
            return Filter.of(
                    fields.text("expType", ""), fields.text("exp", ""), services.records());
        } catch (RefusedException wrong) {
            throw new Rejection(ResponseCode.SUBSCRIPTION_PARSE_FAILED, wrong.refusal().message());
        }
    }

    private static final class Waiting implements Poll.Answer {
        private final Request request;
        private final Topic topic;
        private Registration open = () -> {};

        Waiting(Request request, Topic topic) {
            this.request = request;
            this.topic = topic;
        }

        @Override
        public void completed(List<Popped> messages, @Nullable Refusal refusal) {
            open.close();
            if (!messages.isEmpty()) {
                found(messages);
            } else if (refusal != null) {
                request.refuse(refusal);
            } else {
                request.answer(
                        ResponseCode.POLLING_TIMEOUT,
                        "no new message",
                        Unpooled.EMPTY_BUFFER,
                        "popTime",
                        0,
                        "invisibleTime",
                        0,
                        "reviveQid",
                        0,
                        "restNum",
                        0);
            }
        }

        private void found(List<Popped> messages) {
            ByteBuf body = request.connection().connection().channel().alloc().buffer();
            StoredMessageEncoder form = request.connection().readers().form(topic);
            for (Popped each : messages) {
                Receipt at = each.receipt();
                form.write(
                        body,
                        at.partition(),
                        at.offset(),
                        MessageIds.position(topic, at.partition(), at.offset()),
                        each.storeMillis(),
                        each.message().reconsumed(each.returns()));
            }
            // The client builds its receipts from these fields and each message's queue id and
            // offset.
            Receipt first = messages.getFirst().receipt();
            request.answer(
                    ResponseCode.SUCCESS,
                    "FOUND",
                    body,
                    "popTime",
                    first.popMillis(),
                    "invisibleTime",
                    first.invisibleMillis(),
                    "reviveQid",
                    0,
                    "restNum",
                    0);
        }
    }

    void acknowledge(Request request) {
        Fields fields = request.fields();
        request.after(
                queues.acknowledge(
                        group(request, fields.text("consumerGroup")),
                        topic(request, fields.text("topic")),
                        receipt(fields),
                        request.connection().loop()),
                done -> {
                    if (!done) {
                        throw stale();
                    }
                    request.reply();
                });
    }

    /**
     * Acknowledges a batch. The response has no per-entry results, so messages that have become
     * visible again are skipped silently.
     */
    void acknowledgeBatch(Request request) {
        List<CompletionStage<?>> all = new ArrayList<>();
        for (Fields entry : request.json().objects("acks")) {
            GroupId group = group(request, entry.text("c"));
            Topic topic = topic(request, entry.text("t"));
            BitSet offsets = bits(entry.text("b"));
            if (all.size() + offsets.cardinality() > MAX_ACKNOWLEDGED) {
                throw new Rejection(
                        ResponseCode.INVALID_PARAMETER,
                        "a request can acknowledge at most " + MAX_ACKNOWLEDGED + " messages");
            }
            offsets.stream()
                    .forEach(
                            bit ->
                                    all.add(
                                            queues.acknowledge(
                                                    group,
                                                    topic,
                                                    new Receipt(
                                                            entry.integer("q"),
                                                            entry.number("so") + bit,
                                                            entry.number("pt"),
                                                            entry.number("it")),
                                                    request.connection().loop())));
        }
        request.after(Remoting.all(all), _ -> request.reply());
    }

    private static BitSet bits(String base64) {
        try {
            return BitSet.valueOf(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException wrong) {
            throw new Rejection(
                    ResponseCode.INVALID_PARAMETER, "the field 'b' is not valid Base64");
        }
    }

    void changeInvisibleTime(Request request) {
        Fields fields = request.fields();
        request.after(
                queues.changeInvisibleTime(
                        group(request, fields.text("consumerGroup")),
                        topic(request, fields.text("topic")),
                        receipt(fields),
                        invisibleMillis(fields, 0),
                        request.connection().loop()),
                renewed -> {
                    if (renewed == null) {
                        throw stale();
                    }
                    request.reply(
                            "popTime",
                            renewed.popMillis(),
                            "invisibleTime",
                            renewed.invisibleMillis(),
                            "reviveQid",
                            0);
                });
    }

    private GroupId group(Request request, String name) {
        return services.groups().admit(request.caller(), name);
    }

    private Topic topic(Request request, String name) {
        return services.catalog().require(request.caller(), Operation.READ, name);
    }

    private static long invisibleMillis(Fields fields, long least) {
        long millis = fields.number("invisibleTime");
        if (millis < least || millis > Poll.MAX_INVISIBLE_MILLIS) {
            throw new Rejection(
                    ResponseCode.INVALID_PARAMETER,
                    "invisibleTime must be from " + least + " ms to 12 h, not " + millis + " ms");
        }
        return millis;
    }

    /**
     * Parses a receipt. The second and third words of {@code extraInfo} are the pop time and
     * invisible time of the POP response.
     */
    private static Receipt receipt(Fields fields) {
        String[] words = fields.text("extraInfo").split(" ", 4);
        try {
            if (words.length == 4) {
                return new Receipt(
                        fields.integer("queueId"),
                        fields.number("offset"),
                        Long.parseLong(words[1]),
                        Long.parseLong(words[2]));
            }
        } catch (NumberFormatException none) {
            // Rejected below.
        }
        throw new Rejection(
                ResponseCode.INVALID_PARAMETER,
                "the field 'extraInfo' is not a valid POP_CK value");
    }

    private static Rejection stale() {
        return new Rejection(
                ResponseCode.NO_MESSAGE,
                "this consumer no longer holds the message: it became visible again");
    }
}
