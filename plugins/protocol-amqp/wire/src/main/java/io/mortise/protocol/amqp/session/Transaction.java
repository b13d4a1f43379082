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
 * The messages and settlements of one channel that wait for tx.commit (AMQP 0-9-1, 1.9). Confined
 * to the connection's event loop.
 */
public final class Transaction {
    /** The maximum total size of the message bodies in a transaction. */
    private static final long MAX_BYTES = 64 * 1024 * 1024;

    static final int MAX_MESSAGES = 250_000;

    private final Unsettled unsettled;
    private final List<Held> messages = new ArrayList<>();
    private final List<Settled> settled = new ArrayList<>();
    private long bytes;
    private int pushed;

    /** An uncommitted message, which owns its body. */
    public record Held(
            BasicPublish method, BasicProperties properties, ByteBuf body, Registration memory) {}

    private record Settled(Delivery delivery, Settlement how) {}

    Transaction(Unsettled unsettled) {
        this.unsettled = unsettled;
    }

    /**
     * Holds a message until the commit.
     *
     * @param body borrowed, and copied so that the receive buffer can be reused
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

    /** Returns a settlement that defers the given one until the commit. */
    public Settlement later(Settlement how) {
        return (consumer, queueTag, tag) -> {
            consumer.count(1); // it is not settled yet
            pushed += consumer.isBasicGet() ? 0 : 1;
            settled.add(new Settled(new Delivery(tag, consumer, queueTag), how));
        };
    }

    /** Returns the number of uncommitted messages. */
    public int messages() {
        return messages.size();
    }

    /** Returns the number of uncommitted settlements. */
    public int settlements() {
        return settled.size();
    }

    /** Returns how many of the waiting settlements still count against the channel's prefetch. */
    int pushed() {
        return pushed;
    }

    /** Applies the uncommitted settlements and returns the affected consumers. */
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

    /** Removes and returns the uncommitted messages, which the caller then owns. */
    public List<Held> takeMessages() {
        List<Held> taken = List.copyOf(messages);
        messages.clear();
        bytes = 0;
        return taken;
    }

    /** Handles tx.rollback: discards the messages and makes the deliveries unsettled again. */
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

    /** Discards the uncommitted messages and releases their memory. */
    void release() {
        for (Held message : takeMessages()) {
            message.body().release();
            message.memory().close();
        }
    }
}
