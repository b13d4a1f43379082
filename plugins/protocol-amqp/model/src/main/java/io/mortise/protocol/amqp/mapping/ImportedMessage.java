// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A message that RabbitMQ has delivered, as it is stored in the queue of the same name. Its
 * properties are unchanged. A shorter remaining lifetime is kept only in the log's header.
 *
 * @param headers the log headers
 * @param lifetimeRestarts true if the message expires, but its age is unknown
 */
public record ImportedMessage(List<Header> headers, boolean lifetimeRestarts) {
    /** The header that RabbitMQ adds on arrival if it is configured to. */
    private static final String ARRIVAL = "timestamp_in_ms";

    private static final long UNKNOWN = -1;

    /**
     * The amount by which a message's computed age may exceed its time to live and still be
     * trusted. It allows for the transfer from RabbitMQ, and for a difference between the clocks.
     */
    private static final long TOLERANCE_MILLIS = 5_000;

    /** Larger timestamps are taken as milliseconds, which many publishers send by mistake. */
    private static final long MAX_TIMESTAMP_SECONDS = 100_000_000_000L;

    /**
     * The queue that a message is moved to.
     *
     * @param ttlMillis its time to live for messages, or -1 if it has none
     * @param useTimestamps whether the timestamp property is the time of arrival in RabbitMQ
     */
    public record Destination(String queue, long ttlMillis, boolean useTimestamps) {}

    /** Converts a delivery. */
    public static ImportedMessage of(
            String exchange,
            String routingKey,
            BasicProperties properties,
            Destination destination,
            long nowMillis) {
        List<Header> headers =
                InboundMapping.headers(new EncodedOrigin(exchange, routingKey), properties);
        RoutingKeys letterKeys = keysOfDeadLetter(routingKey, properties, destination.queue());
        if (letterKeys != null) {
            headers = letterKeys.addTo(headers);
        }
        long lifetime = lifetimeMillis(properties, destination);
        if (lifetime < 0) {
            return new ImportedMessage(headers, false);
        }
        long arrival =
                letterKeys == null
                        ? publishMillis(properties, destination)
                        : deathMillis(properties.headers());
        long age = Math.max(0, nowMillis - arrival);
        // RabbitMQ delivers no expired message, so a greater age is not the time in this queue.
        if (arrival <= 0 || age > lifetime + TOLERANCE_MILLIS) {
            return new ImportedMessage(headers, true);
        }
        return new ImportedMessage(withLifetime(headers, Math.max(1, lifetime - age)), false);
    }

    /**
     * Returns the keys of a message that RabbitMQ has dead-lettered into the queue, or null for any
     * other. A dead letter has no expiration, and so one that has was published again by a client.
     */
    private static @Nullable RoutingKeys keysOfDeadLetter(
            String routingKey, BasicProperties properties, String queue) {
        if (!properties.has(Property.HEADERS) || properties.has(Property.EXPIRATION)) {
            return null;
        }
        FieldTable headers = properties.headers();
        try {
            Deaths.Latest latest = Deaths.latest(headers);
            if (latest == null
                    || latest.routingKeys().isEmpty()
                    || isPublishedAgain(latest.death(), queue)) {
                return null;
            }
            var _ = Deaths.arrivals(headers); // validates the earlier deaths
            return new RoutingKeys(RoutingKeys.of(routingKey, headers).all(), List.of(), true);
        } catch (AmqpException writtenByAClient) {
            return null;
        }
    }

    /** RabbitMQ routes a dead letter back to its own queue only after a rejection. */
    private static boolean isPublishedAgain(Death latest, String queue) {
        return latest.queue().equals(queue) && !latest.reason().equals(Deaths.REJECTED);
    }

    private static long lifetimeMillis(BasicProperties properties, Destination destination) {
        long own = Expiration.millis(properties);
        long ofQueue = destination.ttlMillis();
        return own < 0 || ofQueue < 0 ? Math.max(own, ofQueue) : Math.min(own, ofQueue);
    }

    private static long publishMillis(BasicProperties properties, Destination destination) {
        FieldTable headers = properties.headers();
        if (headers.get("x-death") != null) {
            return UNKNOWN; // The client has probably copied the times too.
        } else if (headers.get(ARRIVAL) instanceof FieldValue(char _, Long millis)) {
            return millis;
        }
        long timestamp = properties.number(Property.TIMESTAMP, UNKNOWN);
        if (!destination.useTimestamps() || timestamp <= 0) {
            return UNKNOWN;
        }
        return timestamp > MAX_TIMESTAMP_SECONDS ? timestamp : endOfSecond(timestamp * 1000);
    }

    /** An entry of the history has the time of its first death only. */
    private static long deathMillis(FieldTable headers) {
        Deaths.Latest latest = Deaths.latest(headers);
        return latest != null && latest.death().count() == 1 && latest.death().timeMillis() > 0
                ? endOfSecond(latest.death().timeMillis())
                : UNKNOWN;
    }

    /** Rounds a time in whole seconds up, so that no message expires early. */
    private static long endOfSecond(long millis) {
        return millis + 999;
    }

    private static List<Header> withLifetime(List<Header> headers, long millis) {
        List<Header> changed = new ArrayList<>(headers);
        changed.removeIf(it -> it.name().equals(HeaderNames.EXPIRY));
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
        changed.add(new Header(HeaderNames.EXPIRY, value));
        return changed;
    }
}
