// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicNack;
import io.mortise.protocol.amqp.codec.method.BasicRecover;
import io.mortise.protocol.amqp.codec.method.BasicRecoverAsync;
import io.mortise.protocol.amqp.codec.method.BasicRecoverOk;
import io.mortise.protocol.amqp.codec.method.BasicReject;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.Transaction;
import io.mortise.protocol.amqp.session.Unsettled.Settlement;
import io.mortise.spi.queue.QueueConsumer;

/**
 * Handles the acknowledgement, rejection and recovery of deliveries (AMQP 0-9-1, from 1.8.3.13;
 * RabbitMQ's basic.nack).
 */
final class SettleHandler {
    private static final Settlement ACKNOWLEDGE =
            (consumer, queueTag, _) -> {
                consumer.flow().acknowledge();
                consumer.consumer().acknowledge(queueTag);
            };
    private static final Settlement RELEASE =
            (consumer, queueTag, _) -> mayDie(consumer).release(queueTag);
    private static final Settlement FAIL =
            (consumer, queueTag, _) -> mayDie(consumer).fail(queueTag);
    private static final Settlement REJECT =
            (consumer, queueTag, _) -> mayDie(consumer).reject(queueTag);

    /** Records that the settlement may create a dead letter, so that later methods wait for it. */
    private static QueueConsumer mayDie(ChannelConsumer consumer) {
        if (consumer.listener() instanceof Deliveries deliveries) {
            deliveries.channel().connection().underWay().died(consumer.queue());
        }
        return consumer.consumer();
    }

    void onAck(ClientChannel channel, BasicAck method) {
        if (method.multiple() && channel.transaction() == null) {
            channel.settling();
            settled(channel, channel.acknowledgeUpTo(method.deliveryTag()), method.deliveryTag());
        } else {
            settle(channel, method.deliveryTag(), method.multiple(), ACKNOWLEDGE);
        }
    }

    void onNack(ClientChannel channel, BasicNack method) {
        settle(
                channel,
                method.deliveryTag(),
                method.multiple(),
                method.requeue() ? RELEASE : REJECT);
    }

    void onReject(ClientChannel channel, BasicReject method) {
        settle(channel, method.deliveryTag(), false, method.requeue() ? FAIL : REJECT);
    }

    private static void settle(
            ClientChannel channel, long tag, boolean multiple, Settlement wanted) {
        channel.settling();
        Transaction transaction = channel.transaction();
        Settlement settlement = transaction == null ? wanted : transaction.later(wanted);
        boolean known = true;
        if (!multiple) {
            known = channel.unsettled().settle(tag, settlement);
        } else if (tag == 0) {
            channel.unsettled().settleAll(settlement);
        } else {
            known = channel.unsettled().settleUpTo(tag, settlement);
        }
        settled(channel, known, tag);
    }

    private static void settled(ClientChannel channel, boolean known, long tag) {
        if (!known) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "unknown delivery tag " + Long.toUnsignedString(tag));
        }
        channel.settled();
    }

    void onRecover(ClientChannel channel, BasicRecover method) {
        recover(channel, method.requeue());
        channel.send(new BasicRecoverOk());
    }

    void onRecover(ClientChannel channel, BasicRecoverAsync method) {
        recover(channel, method.requeue());
    }

    private static void recover(ClientChannel channel, boolean requeue) {
        if (!requeue) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "requeue=false");
        }
        channel.settling();
        channel.unsettled().settleAll(RELEASE);
        channel.settled();
    }
}
