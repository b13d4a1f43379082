// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.session.ClientChannel;

import java.util.random.RandomGenerator;

/**
 * Implements RabbitMQ's direct reply-to. A consumer of {@code amq.rabbitmq.reply-to} gets a queue
 * that lives as long as the consumer. When its channel publishes with that reply-to value, the
 * value is replaced by the queue's name.
 */
final class ReplyQueues {
    static final String NAME = "amq.rabbitmq.reply-to";

    private ReplyQueues() {}

    /** Returns the declaration of the queue for a reply consumer. */
    static DeclaredQueue.Request wanted(
            ClientChannel channel, BasicConsume method, RandomGenerator random) {
        if (!method.noAck()) {
            throw refused("reply consumer cannot acknowledge");
        } else if (!channel.replyQueue().isEmpty()) {
            throw refused("reply consumer already set");
        }
        String name = Names.random(NAME + ".q", random);
        return new DeclaredQueue.Request(name, false, true, channel.connection(), FieldTable.EMPTY);
    }

    private static AmqpException refused(String text) {
        return new AmqpException(ReplyCode.PRECONDITION_FAILED, text);
    }
}
