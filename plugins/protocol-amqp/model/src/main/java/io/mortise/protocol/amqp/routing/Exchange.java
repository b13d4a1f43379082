// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;

import org.jspecify.annotations.Nullable;

/**
 * An exchange as it was declared.
 *
 * @param autoDelete goes when the last binding from it goes
 * @param internal takes messages from other exchanges only
 */
public record Exchange(
        String name,
        ExchangeType type,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        FieldTable arguments) {
    /** The one that nobody declares, and to which every queue is bound by its name. */
    public static final String DEFAULT = "";

    /** The one that shares its addresses with MQTT. */
    public static final String AMQ_TOPIC = "amq.topic";

    /**
     * @throws AmqpException PRECONDITION_FAILED: the type cannot do with these arguments
     */
    public Exchange {
        ExchangeArguments.check(type, arguments);
    }

    /** The type by whose rules it finds bindings. */
    public ExchangeType matching() {
        return switch (type) {
            case DELAYED_MESSAGE -> ExchangeArguments.delayedType(arguments);
            case RECENT_HISTORY -> ExchangeType.FANOUT;
            default -> type;
        };
    }

    /** Whether it looks at nothing but the routing key, of messages that have no headers. */
    boolean isDecidedByKey() {
        return switch (matching()) {
            case HEADERS, RANDOM, LOCAL_RANDOM -> false;
            case CONSISTENT_HASH -> ExchangeArguments.hashProperty(arguments) == null;
            default -> true;
        };
    }

    /** How many messages it keeps for those who are bound later. */
    public long historyLength() {
        return type == ExchangeType.RECENT_HISTORY ? ExchangeArguments.historyLength(arguments) : 0;
    }

    /** Where a message goes that this one has no destination for, or null. */
    public @Nullable String alternate() {
        FieldValue value = arguments.get("alternate-exchange");
        return value != null && value.value() instanceof String name ? name : null;
    }
}
