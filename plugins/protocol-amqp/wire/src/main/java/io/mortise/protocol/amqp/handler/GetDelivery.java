// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.method.BasicGetEmpty;
import io.mortise.protocol.amqp.codec.method.BasicGetOk;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.ReplyAddresses;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.queue.QueueDelivery;

/** Answers basic.get. The connection resumes reading after the answer. */
final class GetDelivery extends Deliveries {
    private boolean asked;
    private long left;

    GetDelivery(
            ClientChannel channel,
            ChannelConsumer taker,
            DeclaredQueue queue,
            ConsumerRights rights,
            OutboundMapping mapping,
            ReplyAddresses replies,
            Tracing tracing) {
        super(channel, taker, queue, -1, rights, mapping, replies, tracing);
    }

    /** Requests one message from the queue. Reading must already be paused. */
    void take() {
        asked = true;
        consumer().consumer().take();
    }

    /** Returns true, because basic.get has no prefetch limit and each request is authorized. */
    @Override
    boolean canDeliver() {
        return true;
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        left = delivery.remaining();
        boolean taken = super.deliver(delivery);
        channel().connection().quota().afterGet();
        answered();
        return taken;
    }

    @Override
    Method method(long tag, boolean redelivered, OutboundMapping message) {
        return new BasicGetOk(tag, redelivered, message.exchange(), message.routingKey(), left);
    }

    @Override
    public void empty() {
        if (channel().isOpen()) {
            channel().send(new BasicGetEmpty(""));
            consumer().flow().findEmpty();
        }
        answered();
    }

    /** Handles the deletion of the queue, which fails a pending basic.get. */
    @Override
    public void closed(Refusal reason) {
        channel().gone(consumer());
        unavailable(reason);
    }

    @Override
    public void unavailable(Refusal reason) {
        if (asked && channel().isOpen()) {
            Steps.fail(channel(), null, Refusals.error(reason));
        }
        answered();
    }

    /** Resumes reading in a separate task, because a queue callback is running. */
    private void answered() {
        if (asked) {
            asked = false;
            later(() -> channel().connection().resume(() -> {}));
        }
    }

    private void later(Runnable task) {
        channel().connection().loop().executor().execute(task);
    }
}
