// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A dead letter on its way back: with the exchange and routing keys by which it had come to the
 * queue where it died last, and with its deaths, which go on being counted.
 *
 * @param death the last one
 */
public record ReplayedLetter(
        Death death, String exchange, RoutingKeys keys, BasicProperties properties) {
    /**
     * Null if the message is no dead letter; anybody can publish a header {@code x-death}.
     *
     * @param stored borrowed
     */
    public static @Nullable ReplayedLetter of(StoredMessage stored) {
        ByteBuf own = stored.reserved(HeaderNames.AMQP_KEYS.charAt(2));
        if (own == null) {
            return null;
        }
        var message = new OutboundMapping();
        message.load(stored);
        BasicProperties properties = BasicProperties.read(message.properties().duplicate());
        RoutingKeys now = RoutingKeys.read(message.routingKey(), properties.headers(), own);
        Deaths.Latest latest = now.died() ? Deaths.latest(properties.headers()) : null;
        if (latest == null) {
            return null;
        }
        List<String> keys = new ArrayList<>(latest.routingKeys());
        keys.addAll(now.hidden());
        return new ReplayedLetter(
                latest.death(),
                latest.exchange(),
                new RoutingKeys(keys, now.hidden(), true),
                properties);
    }

    /** The headers that it has on the log. */
    public List<Header> headers() {
        byte[] origin = InboundMapping.origin(exchange, keys.all().getFirst());
        return keys.addTo(InboundMapping.headers(origin, properties));
    }
}
