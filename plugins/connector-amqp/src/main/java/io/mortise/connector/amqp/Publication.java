// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Return;

import io.mortise.spi.connector.SinkRecord;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** The AMQP message for a record, and the outcome of publishing it. Thread-safe. */
final class Publication {
    enum Outcome {
        /** There is no response yet, so RabbitMQ may or may not have the message. */
        UNKNOWN,
        CONFIRMED,
        /** The message was not routed to any queue. */
        RETURNED,
        /** A queue is full or has failed. */
        NACKED
    }

    private final SinkRecord source;
    private final String routingKey;
    private final BasicProperties properties;
    private final byte[] body;
    private final AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.UNKNOWN);

    /**
     * Converts a record to a message.
     *
     * @param frameMax the connection's maximum frame size, in bytes
     * @throws IllegalArgumentException if the record cannot be represented in AMQP
     */
    Publication(SinkRecord source, Destination destination, int frameMax, long nowMillis)
            throws IOException {
        this.source = source;
        routingKey = RoutingKeys.of(destination.pattern(), source);
        properties = PropertyMapping.properties(source, nowMillis);
        body = source.value() == null ? new byte[0] : source.value();
        if (!source.headers().isEmpty() && properties.toFrame(0, body.length).size() > frameMax) {
            throw new IllegalArgumentException(
                    "its headers exceed RabbitMQ's frame_max of " + frameMax + " bytes");
        }
    }

    SinkRecord source() {
        return source;
    }

    String routingKey() {
        return routingKey;
    }

    int bodyBytes() {
        return body.length;
    }

    Outcome outcome() {
        return outcome.get();
    }

    void publish(Channel channel, String exchange, boolean mandatory) throws IOException {
        channel.basicPublish(exchange, routingKey, mandatory, properties, body);
    }

    /** Sets the outcome unless it is already set, because a returned message is also confirmed. */
    void answer(Outcome answer) {
        outcome.compareAndSet(Outcome.UNKNOWN, answer);
    }

    /**
     * Returns true if the returned message has the same content. A return has no sequence number.
     */
    boolean matches(Return returned) {
        return routingKey.equals(returned.getRoutingKey())
                && Arrays.equals(body, returned.getBody())
                && comparable(properties).equals(comparable(returned.getProperties()));
    }

    private static List<Map.Entry<String, ByteBuffer>> comparable(BasicProperties properties) {
        return PropertyMapping.headers(properties).stream()
                .map(it -> Map.entry(it.name(), ByteBuffer.wrap(it.value())))
                .toList();
    }
}
