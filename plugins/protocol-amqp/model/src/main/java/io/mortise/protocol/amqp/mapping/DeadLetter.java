// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.mapping.Deaths.Death;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;

/**
 * A dead-lettered message in the form in which it is republished.
 *
 * @param properties the properties, with the death history added and the expiration removed
 */
public record DeadLetter(BasicProperties properties, RoutingKeys keys) {

    /**
     * Creates the dead letter for a message.
     *
     * @param exchange the exchange that it was published to
     * @param keys its routing keys
     * @param routingKey the new routing key, or null to keep its keys
     */
    public static DeadLetter of(
            BasicProperties properties,
            String exchange,
            RoutingKeys keys,
            String queue,
            DeathReason reason,
            @Nullable String routingKey,
            long nowMillis) {
        Death death =
                new Death(
                        queue,
                        text(reason),
                        exchange,
                        keys.visible(),
                        properties.text(Property.EXPIRATION));
        FieldTable headers =
                Deaths.add(
                        properties.headers(), keys.died(), death, Instant.ofEpochMilli(nowMillis));
        if (routingKey != null) {
            headers = headers.without(RoutingKeys.CC); // route by the new key only
        }
        BasicProperties told =
                properties.change().headers(headers).text(Property.EXPIRATION, null).build();
        List<String> next = routingKey == null ? keys.all() : List.of(routingKey);
        return new DeadLetter(told, new RoutingKeys(next, keys.hidden(), true));
    }

    /** Creates the dead letter for a stored message that a queue has delivered as dead. */
    public static DeadLetter of(
            OutboundMapping message,
            StoredMessage stored,
            String queue,
            DeathReason reason,
            @Nullable String routingKey,
            long nowMillis) {
        BasicProperties properties = message.propertiesForCopy(stored);
        RoutingKeys keys =
                RoutingKeys.read(
                        message.routingKey(),
                        properties.headers(),
                        stored.reserved(HeaderNames.AMQP_KEYS.charAt(2)));
        return of(properties, message.exchange(), keys, queue, reason, routingKey, nowMillis);
    }

    /** Returns the addresses in {@code amq.topic} from which the message has entered a queue. */
    public List<String> origins() {
        return Deaths.keysIn(properties.headers(), Exchange.AMQ_TOPIC).stream()
                .map(key -> Addresses.shared(Words.of(key)))
                .toList();
    }

    /**
     * Returns the exchanges, except the default one, from which the message has entered a queue.
     */
    public List<String> exchanges() {
        return Deaths.exchanges(properties.headers());
    }

    /** The exchange and routing key with which a message has entered a queue. */
    public record Arrival(String queue, Addresses.Origin origin) {}

    /** Returns how the message entered its former queues, except by the default exchange. */
    public List<Arrival> arrivals() {
        return Deaths.arrivals(properties.headers());
    }

    /** Returns the queues in which the message has died. */
    public List<String> formerQueues() {
        return Deaths.queues(properties.headers());
    }

    /**
     * Returns the queues and streams to which the message was addressed when it died in another
     * queue. Only a tap or an operator's move puts a message there.
     */
    public List<String> tappedQueues() {
        return Deaths.otherAddressees(properties.headers(), keys.hidden());
    }

    /** Returns a borrowed message as a dead letter, or null if it has never died. */
    public static @Nullable DeadLetter read(OutboundMapping mapping, StoredMessage stored) {
        ByteBuf own = stored.reserved(HeaderNames.AMQP_KEYS.charAt(2));
        if (own == null) {
            return null;
        }
        mapping.load(stored);
        BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
        RoutingKeys keys = RoutingKeys.read(mapping.routingKey(), properties.headers(), own);
        return keys.died() ? new DeadLetter(properties, keys) : null;
    }

    /** Returns the queues in which a borrowed message has died, or none if it is no dead letter. */
    public static List<String> formerQueues(OutboundMapping mapping, StoredMessage stored) {
        DeadLetter letter = read(mapping, stored);
        return letter == null ? List.of() : letter.formerQueues();
    }

    private static String text(DeathReason reason) {
        return switch (reason) {
            case REJECTED -> Deaths.REJECTED;
            case EXPIRED -> "expired";
            case OVERFLOW -> "maxlen";
            case DELIVERY_LIMIT -> "delivery_limit";
        };
    }
}
