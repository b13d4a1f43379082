// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.session.Unsettled.Delivery;
import io.mortise.protocol.amqp.session.Unsettled.Settlement;
import io.mortise.spi.Registration;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Messages and settlements of one channel that wait for tx.commit (AMQP 0-9-1, 1.9). On the
 * connection's loop.
 */
public final class Transaction {
    /** Most bytes of messages that wait. */
    private static final long MAX_BYTES = 64 * 1024 * 1024;

    static final int MAX_MESSAGES = 250_000;

    private final Unsettled unsettled;
    private final List<Held> messages = new ArrayList<>();
    private final List<Settled> settled = new ArrayList<>();
    private long bytes;
    private int pushed;

    /** A message that waits; its body is held. */
    public record Held(
            BasicPublish method, BasicProperties properties, ByteBuf body, Registration memory) {}

    private record Settled(Delivery delivery, Settlement how) {}

    Transaction(Unsettled unsettled) {
        this.unsettled = unsettled;
    }

    /**
     * Keeps a message for later.
     *
     * @param body borrowed, and copied: what it came in is needed for others
     * @param memory taken
     */
    public void publish(
            BasicPublish method, BasicProperties properties, ByteBuf body, Registration memory) {
        bytes += body.readableBytes();
        if (bytes > MAX_BYTES || messages.size() == MAX_MESSAGES) {
            memory.close();
            throw new AmqpException(
                    ReplyCode.RESOURCE_ERROR,
                    "a transaction holds at most %s bytes of messages, and %s messages; commit sooner"
                            .formatted(MAX_BYTES, MAX_MESSAGES));
        }
        messages.add(new Held(method, properties, body.copy(), memory));
    }

    /** Keeps a settlement for later. */
    public Settlement later(Settlement how) {
        return (consumer, queueTag, tag) -> {
            consumer.count(1); // it is not settled yet
            pushed += consumer.isTaker() ? 0 : 1;
            settled.add(new Settled(new Delivery(tag, consumer, queueTag), how));
        };
    }

    /** How many messages wait. */
    public int messages() {
        return messages.size();
    }

    /** How many settlements wait. */
    public int settlements() {
        return settled.size();
    }

    /** Returns how many of the waiting settlements still count against the channel's prefetch. */
    int pushed() {
        return pushed;
    }

    /** Does what waits with deliveries, and says through which consumers they had come. */
    public Set<ChannelConsumer> settle() {
        Set<ChannelConsumer> touched = new LinkedHashSet<>();
        for (Settled it : settled) {
            Delivery delivery = it.delivery;
            delivery.consumer().count(-1);
            it.how.settle(delivery.consumer(), delivery.queueTag(), delivery.tag());
            touched.add(delivery.consumer());
        }
        pushed = 0;
        settled.clear();
        return touched;
    }

    /** The messages that wait, which are the caller's now. */
    public List<Held> takeMessages() {
        List<Held> taken = List.copyOf(messages);
        messages.clear();
        bytes = 0;
        return taken;
    }

    /** tx.rollback: messages are forgotten, deliveries are the client's to settle again. */
    public void rollback() {
        release();
        List<Delivery> back = new ArrayList<>();
        for (Settled it : settled) {
            it.delivery.consumer().count(-1);
            back.add(it.delivery);
        }
        pushed = 0;
        settled.clear();
        unsettled.restore(back);
    }

    /** Gives back what messages hold. */
    void release() {
        for (Held message : takeMessages()) {
            message.body().release();
            message.memory().close();
        }
    }
}
