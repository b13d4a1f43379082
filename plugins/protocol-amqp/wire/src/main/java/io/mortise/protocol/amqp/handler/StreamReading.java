// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.ReplyAddresses;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.runtime.Clock;

/** The parameters of a stream consumer, validated as in RabbitMQ. */
record StreamReading(Partition log, StreamStart start, StreamFilter filter) {
    /**
     * Parses basic.consume for a stream.
     *
     * @throws AmqpException if the stream cannot be consumed with these options
     */
    static StreamReading of(
            ClientChannel channel,
            BasicConsume method,
            VirtualHost host,
            DeclaredQueue queue,
            Clock clock) {
        String name = Names.of("queue", queue.name(), host.name());
        if (channel.channelPrefetch() != 0) {
            throw new AmqpException(
                    ReplyCode.NOT_IMPLEMENTED, name + " does not support global qos");
        } else if (channel.consumerPrefetch() == 0) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "consumer prefetch count is not set for stream " + name);
        } else if (method.noAck()) {
            throw new AmqpException(
                    ReplyCode.NOT_IMPLEMENTED,
                    "automatic acknowledgement not supported by stream " + name);
        }
        Partition log = host.streams().log(queue);
        if (log == null) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "stream " + name + " does not have a running replica on the local node");
        }
        return new StreamReading(
                log,
                StreamStart.of(method.arguments(), clock.wallMillis(), name),
                StreamFilter.of(method.arguments()));
    }

    /** Attaches a consumer. */
    void begin(
            Messages messages,
            ClientChannel channel,
            ChannelConsumer consumer,
            DeclaredQueue queue,
            ConsumerSpec spec,
            ConsumerRights rights,
            OutboundMapping mapping,
            ReplyAddresses replies,
            Tracing tracing) {
        StreamDeliveries deliveries =
                new StreamDeliveries(
                        channel,
                        consumer,
                        queue,
                        spec.prefetch(),
                        filter,
                        rights,
                        mapping,
                        replies,
                        tracing);
        consumer.attach(deliveries, deliveries);
        deliveries.begin(queue.queue().consume(spec, deliveries), messages, log, start);
    }

    /** Rejects a method that streams do not support, if the queue is a stream. */
    static void refuse(String method, DeclaredQueue queue, VirtualHost host) {
        if (queue.isStream()) {
            throw new AmqpException(
                    ReplyCode.NOT_IMPLEMENTED,
                    method
                            + " not supported by stream queues "
                            + Names.of("queue", queue.name(), host.name()));
        }
    }
}
