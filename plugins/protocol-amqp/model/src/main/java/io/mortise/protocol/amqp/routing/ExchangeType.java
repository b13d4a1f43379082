// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import org.jspecify.annotations.Nullable;

/** How an exchange decides: AMQP 0-9-1, 3.1.3, and what RabbitMQ's plugins add. */
public enum ExchangeType {
    DIRECT("direct"),
    FANOUT("fanout"),
    TOPIC("topic"),
    HEADERS("headers"),
    /** One of all that are bound, always the same for what a message is hashed by. */
    CONSISTENT_HASH("x-consistent-hash"),
    /** One of all, by the hash of the routing key and their number. */
    MODULUS_HASH("x-modulus-hash"),
    /** Any one of all. */
    RANDOM("x-random"),
    /** Any one of this node's queues; here all are. */
    LOCAL_RANDOM("x-local-random"),
    /** All, and whoever is bound later gets the last messages too. */
    RECENT_HISTORY("x-recent-history"),
    /** As another type decides, but queues hold a message back for as long as it says. */
    DELAYED_MESSAGE("x-delayed-message");

    private final String wireName;

    ExchangeType(String wireName) {
        this.wireName = wireName;
    }

    /** As declarations name it. */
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

    /** Whether a message has one destination at most, however many keys it has. */
    boolean picksOne() {
        return switch (this) {
            case CONSISTENT_HASH, MODULUS_HASH, RANDOM, LOCAL_RANDOM -> true;
            default -> false;
        };
    }
}
