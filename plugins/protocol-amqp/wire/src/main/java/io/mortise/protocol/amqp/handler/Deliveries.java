// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicCancel;
import io.mortise.protocol.amqp.codec.method.BasicDeliver;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.ReplyAddresses;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.netty.buffer.ByteBuf;

/** Sends a queue's messages to one consumer. */
class Deliveries implements QueueListener {
    private static final String DELIVERY_COUNT = "x-delivery-count";

    private final ClientChannel channel;
    private final ChannelConsumer consumer;
    private final DeclaredQueue queue;
    private final boolean tellsReturns;
    private final long ownTimeoutMillis;
    private final OutboundMapping mapping;
    private final ReplyAddresses replies;
    private final Tracing tracing;
    private final ConsumerRights rights;

    /**
     * Creates the listener for one consumer.
     *
     * @param ownTimeoutMillis the consumer's acknowledgement timeout, or -1 to use the queue's
     * @param mapping shared by the event loop
     */
    Deliveries(
            ClientChannel channel,
            ChannelConsumer consumer,
            DeclaredQueue queue,
            long ownTimeoutMillis,
            ConsumerRights rights,
            OutboundMapping mapping,
            ReplyAddresses replies,
            Tracing tracing) {
        this.channel = channel;
        this.consumer = consumer;
        this.queue = queue;
        this.tellsReturns = queue.isQuorum(); // quorum queues report the delivery count
        this.ownTimeoutMillis = ownTimeoutMillis;
        this.mapping = mapping;
        this.replies = replies;
        this.tracing = tracing;
        this.rights = rights;
    }

    ClientChannel channel() {
        return channel;
    }

    ChannelConsumer consumer() {
        return consumer;
    }

    /**
     * Returns true if the connection is writable and within its tenant's rate, the channel's
     * prefetch window has room, and the user may still read the queue.
     */
    boolean canDeliver() {
        return channel.connection().outbox().isWritable()
                && !channel.connection().quota().holdsDeliveries()
                && channel.hasRoom()
                && rights.mayDeliver(channel, consumer);
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (!channel.isOpen() || !canDeliver()) {
            channel.refused(consumer);
            return false;
        }
        mapping.load(delivery.stored());
        mapping.addAnnotations(delivery);
        if (tellsReturns && delivery.returns() > 0) {
            mapping.addHeader(DELIVERY_COUNT, delivery.returns());
        }
        long tag = channel.deliver(consumer, delivery.tag());
        send(tag, delivery.redelivered(), delivery.stored());
        if (ownTimeoutMillis >= 0 && consumer.settles()) {
            renew(delivery.tag());
        }
        return true;
    }

    /** Writes the message that the mapping was loaded with. */
    void send(long tag, boolean redelivered, StoredMessage message) {
        ByteBuf body = message.payload();
        ByteBuf properties = mapping.properties();
        if (mapping.isForeignRequest()) {
            BasicProperties request = BasicProperties.read(properties.duplicate());
            properties = replies.expect(channel.connection().userName(), request).asBuffer();
        }
        long bytes = (long) properties.readableBytes() + body.readableBytes();
        channel.connection()
                .frames()
                .content(channel.number(), method(tag, redelivered, mapping), properties, body);
        channel.connection().delivered(message, bytes);
        consumer.flow().deliver(redelivered);
        if (tracing.active()) {
            tracing.delivered(channel.connection().peer(), message, queue.name(), redelivered);
        }
    }

    /** Returns the method that precedes the message's content. */
    Method method(long tag, boolean redelivered, OutboundMapping message) {
        return new BasicDeliver(
                consumer.tag(), tag, redelivered, message.exchange(), message.routingKey());
    }

    /**
     * Applies the consumer's own timeout in a separate task, because a queue callback is running.
     */
    private void renew(long queueTag) {
        channel.connection()
                .loop()
                .executor()
                .execute(() -> consumer.consumer().renew(queueTag, ownTimeoutMillis));
    }

    @Override
    public void overdue(long tag) {
        long millis =
                ownTimeoutMillis >= 0
                        ? ownTimeoutMillis
                        : queue.settings().options().acknowledgeWithinMillis();
        if (channel.isOpen()) {
            String text =
                    "delivery acknowledgement on channel "
                            + channel.number()
                            + " timed out. Timeout value used: "
                            + millis
                            + " ms. This timeout value can be configured, see consumers doc guide"
                            + " to learn more";
            Steps.fail(channel, null, new AmqpException(ReplyCode.PRECONDITION_FAILED, text));
        }
    }

    @Override
    public void closed(Refusal reason) {
        ClientConnection connection = channel.connection();
        boolean open = channel.isOpen() && channel.consumer(consumer.tag()) == consumer;
        channel.gone(consumer);
        if (open && connection.isCapableOf("consumer_cancel_notify")) {
            channel.send(new BasicCancel(consumer.tag(), true));
        }
    }
}
