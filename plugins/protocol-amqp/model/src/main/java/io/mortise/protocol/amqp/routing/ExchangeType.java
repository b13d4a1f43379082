// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import org.jspecify.annotations.Nullable;

/** The exchange types of AMQP 0-9-1, 3.1.3, and those that RabbitMQ's plugins add. */
public enum ExchangeType {
    DIRECT("direct"),
    FANOUT("fanout"),
    TOPIC("topic"),
    HEADERS("headers"),
    /** Routes to one destination, which is stable for a given hashed value. */
    CONSISTENT_HASH("x-consistent-hash"),
    /** Routes to one destination, by the routing key's hash modulo the number of bindings. */
    MODULUS_HASH("x-modulus-hash"),
    /** Routes to one random destination. */
    RANDOM("x-random"),
    /** Routes to one random queue on this node. All queues are on this node. */
    LOCAL_RANDOM("x-local-random"),
    /** Routes to all destinations, and replays the latest messages to new bindings. */
    RECENT_HISTORY("x-recent-history"),
    /** Routes like another type, but queues hold each message back for its delay. */
    DELAYED_MESSAGE("x-delayed-message");

    private final String wireName;

    ExchangeType(String wireName) {
        this.wireName = wireName;
    }

    /** Returns the name used in exchange.declare. */
    public String wireName() {
        return wireName;
    }

    /** The type of that name, or null. */
    public static @Nullable ExchangeType of(String wireName) {
        for (ExchangeType type : values()) {
            if (type.wireName.equals(wireName)) {
                return type;
            }
        }
        return null;
    }

    /** Returns true if a message has at most one destination, however many routing keys it has. */
    boolean picksOne() {
        return switch (this) {
            case CONSISTENT_HASH, MODULUS_HASH, RANDOM, LOCAL_RANDOM -> true;
            default -> false;
        };
    }
}
