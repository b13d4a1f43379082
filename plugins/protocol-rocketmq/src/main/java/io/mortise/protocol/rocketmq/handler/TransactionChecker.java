// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.codec.RequestCode;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.HalfMessages;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.mapping.StoredMessageEncoder;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.RemotingConnection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Sends transaction checks for half messages to a remoting producer. */
final class TransactionChecker implements HalfMessages.Checker {
    private final Member producer;

    TransactionChecker(Member producer) {
        this.producer = producer;
    }

    @Override
    public Caller caller() {
        return producer.caller();
    }

    @Override
    public void check(HalfMessages.Half half) {
        RemotingConnection connection = producer.connection();
        long position = MessageIds.held(half.id());
        ByteBuf body = Unpooled.buffer();
        StoredMessageEncoder form = connection.readers().form(half.topic());
        form.write(body, half.partition(), half.id(), position, half.heldMillis(), half.message());
        String messageId = half.message().properties().get(Properties.UNIQUE_KEY);
        connection.sendOneWay(
                RequestCode.CHECK_TRANSACTION_STATE,
                ByteBufUtil.getBytes(body),
                "topic",
                form.topicName(),
                "tranStateTableOffset",
                half.id(),
                "commitLogOffset",
                position,
                "msgId",
                messageId,
                "transactionId",
                messageId,
                "offsetMsgId",
                MessageIds.text(connection.storeHost(), position));
    }
}
