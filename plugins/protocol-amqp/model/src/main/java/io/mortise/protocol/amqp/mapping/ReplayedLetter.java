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
 * A dead letter that is replayed to the queue in which it last died. It has the exchange and
 * routing keys with which it reached that queue, and keeps its death history.
 *
 * @param death the most recent death
 */
public record ReplayedLetter(
        Death death, String exchange, RoutingKeys keys, BasicProperties properties) {
    /**
     * Reads a stored dead letter, or returns null if the broker did not dead-letter the message.
     * The header {@code x-death} is not sufficient, because any client can set it.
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
        BasicProperties properties = message.propertiesForCopy(stored);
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

    /** Returns the log headers of the replayed message. */
    public List<Header> headers() {
        var origin = new EncodedOrigin(exchange, keys.all().getFirst());
        return keys.addTo(InboundMapping.headers(origin, properties));
    }

    /** Returns the log headers of a copy that has a borrowed message's origin and properties. */
    public static List<Header> unchangedHeaders(StoredMessage stored) {
        var message = new OutboundMapping();
        message.load(stored);
        BasicProperties properties = message.propertiesForCopy(stored);
        RoutingKeys keys =
                RoutingKeys.read(
                        message.routingKey(),
                        properties.headers(),
                        stored.reserved(HeaderNames.AMQP_KEYS.charAt(2)));
        var origin = new EncodedOrigin(message.exchange(), message.routingKey());
        return keys.addTo(InboundMapping.headers(origin, properties));
    }
}
