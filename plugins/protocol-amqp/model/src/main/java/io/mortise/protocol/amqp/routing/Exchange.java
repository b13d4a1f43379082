// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;

import org.jspecify.annotations.Nullable;

/**
 * A declared exchange.
 *
 * @param autoDelete whether the exchange is deleted when its last outgoing binding is removed
 * @param internal whether the exchange accepts messages only from other exchanges
 */
public record Exchange(
        String name,
        ExchangeType type,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        FieldTable arguments) {
    /** The name of the default exchange, to which every queue is implicitly bound by its name. */
    public static final String DEFAULT = "";

    /** The name of the exchange that shares its addresses with MQTT. */
    public static final String AMQ_TOPIC = "amq.topic";

    /**
     * Validates the arguments.
     *
     * @throws AmqpException PRECONDITION_FAILED if they are invalid for the type
     */
    public Exchange {
        ExchangeArguments.check(type, arguments);
    }

    /** Returns the exchange type whose rules are used to match bindings. */
    public ExchangeType matching() {
        return switch (type) {
            case DELAYED_MESSAGE -> ExchangeArguments.delayedType(arguments);
            case RECENT_HISTORY -> ExchangeType.FANOUT;
            default -> type;
        };
    }

    /**
     * Returns true if the routing key alone determines the route of a message without CC and BCC.
     */
    boolean isDecidedByKey() {
        if (type == ExchangeType.DELAYED_MESSAGE) {
            return false; // The header x-delay decides when the bindings apply.
        }
        return switch (matching()) {
            case HEADERS, RANDOM, LOCAL_RANDOM -> false;
            case CONSISTENT_HASH ->
                    ExchangeArguments.hashProperty(arguments) == null
                            && arguments.get(ExchangeArguments.HASH_HEADER) == null;
            default -> true;
        };
    }

    /** Returns the number of messages that the exchange keeps for later bindings. */
    public long historyLength() {
        return type == ExchangeType.RECENT_HISTORY ? ExchangeArguments.historyLength(arguments) : 0;
    }

    /** Returns the declared alternate exchange for unroutable messages, or null. */
    public @Nullable String alternate() {
        FieldValue value = arguments.get("alternate-exchange");
        return value != null && value.value() instanceof String name ? name : null;
    }
}
