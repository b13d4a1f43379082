// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Groups;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Handles requests for the offset range of a queue, a group's committed offsets, and the message at
 * an offset.
 */
final class OffsetHandler {
    private final Remoting remoting;
    private final Services services;

    OffsetHandler(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
    }

    void min(Request request) {
        request.reply("offset", remoting.partition(request, Operation.DESCRIBE).logStartOffset());
    }

    void max(Request request) {
        request.reply("offset", remoting.partition(request, Operation.DESCRIBE).lastStableOffset());
    }

    void search(Request request) {
        Partition partition = remoting.partition(request, Operation.DESCRIBE);
        long millis = Math.min(request.fields().number("timestamp"), Long.MAX_VALUE - 1);
        int upper = request.fields().text("boundaryType", "").equalsIgnoreCase("upper") ? 1 : 0;
        request.after(
                MessageLookup.offsetAt(request, partition, millis + upper),
                offset ->
                        request.reply(
                                "offset", Math.max(partition.logStartOffset(), offset - upper)));
    }

    void earliestTime(Request request) {
        Partition partition = remoting.partition(request, Operation.DESCRIBE);
        request.after(
                MessageLookup.storeMillis(request, partition, partition.logStartOffset()),
                millis -> request.reply("timestamp", millis == 0 ? -1 : millis));
    }

    void committed(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "consumerGroup");
        Partition partition = remoting.partition(request, Operation.DESCRIBE);
        long offset = services.offsets().get(group, partition.topic(), partition.index());
        if (offset < 0 && !beginsAtZero(request, group, partition)) {
            throw new Rejection(
                    ResponseCode.QUERY_NOT_FOUND, "the group has no offset in this queue");
        }
        warnIfPopped(request, group, partition);
        request.reply("offset", Math.max(0, offset));
    }

    private void warnIfPopped(Request request, GroupId group, Partition partition) {
        remoting.pop()
                .standings(group, partition.topic(), request.connection().loop())
                .thenAccept(
                        all -> {
                            if (all.get(partition.index()).acknowledgedBeyond() > 0) {
                                services.warnings().pullsAfterPop(group, partition.topic());
                            }
                        });
    }

    private boolean beginsAtZero(Request request, GroupId group, Partition partition) {
        Member member = remoting.clients().consumer(group, request.connection());
        String from = member == null ? "" : member.data().text("consumeFromWhere", "");
        if (!request.fields().flag("setZeroIfNotFound", true)) {
            return false;
        }
        boolean zero = !from.equals("CONSUME_FROM_TIMESTAMP") && Groups.young(partition);
        if (!zero && !from.equals("CONSUME_FROM_FIRST_OFFSET")) {
            services.warnings().backlogSkipped(group, partition);
        }
        return zero;
    }

    void commit(Request request) {
        Fields fields = request.fields();
        GroupId group = services.groups().admit(request.caller(), fields.text("consumerGroup"));
        Topic topic =
                services.catalog().require(request.caller(), Operation.READ, fields.text("topic"));
        remoting.resets()
                .commit(group, topic, fields.integer("queueId"), fields.number("commitOffset"));
        if (request.oneWay()) {
            request.reply();
        } else {
            request.after(services.offsets().durable(group), _ -> request.reply());
        }
    }

    void view(Request request) {
        request.after(
                stored(services, request, request.fields().number("offset")), request::replyBytes);
    }

    /** Returns the message at a position, encoded in RocketMQ's storage format. */
    static CompletionStage<byte[]> stored(Services services, Request request, long position) {
        String topic = request.fields().text("topic", "");
        return MessageLookup.byPosition(
                        services, request, position, topic.isEmpty() ? List.of() : List.of(topic))
                .thenApply(
                        found -> {
                            ByteBuf body = Unpooled.buffer();
                            request.connection()
                                    .readers()
                                    .form(found.topic())
                                    .write(
                                            body,
                                            found.partition(),
                                            found.offset(),
                                            position,
                                            found.storeMillis(),
                                            found.message());
                            return ByteBufUtil.getBytes(body);
                        });
    }
}
