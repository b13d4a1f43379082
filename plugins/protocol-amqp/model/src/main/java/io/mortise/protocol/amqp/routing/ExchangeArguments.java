// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.jspecify.annotations.Nullable;

/**
 * Parses and validates the arguments of the exchange types from RabbitMQ's plugins, with RabbitMQ's
 * error texts.
 */
final class ExchangeArguments {
    static final String HASH_HEADER = "hash-header";

    private static final String HASH_PROPERTY = "hash-property";
    private static final String DELAYED_TYPE = "x-delayed-type";
    private static final String HISTORY_LENGTH = "x-recent-history-length";
    private static final int DEFAULT_HISTORY = 20;

    private ExchangeArguments() {}

    /**
     * Validates the arguments for an exchange type.
     *
     * @throws AmqpException PRECONDITION_FAILED
     */
    static void check(ExchangeType type, FieldTable arguments) {
        switch (type) {
            case CONSISTENT_HASH -> checkHash(arguments);
            case RECENT_HISTORY -> checkHistory(arguments);
            case DELAYED_MESSAGE -> check(delayedType(arguments), arguments);
            default -> {
                // has no arguments of its own
            }
        }
    }

    private static void checkHash(FieldTable arguments) {
        String property = text(arguments, HASH_PROPERTY);
        if (property == null) {
            return;
        } else if (arguments.get(HASH_HEADER) != null) {
            throw refused("hash-header and hash-property are mutually exclusive");
        } else if (hashProperty(arguments) == null) {
            throw refused("Unsupported property: " + property);
        }
    }

    /** The property that messages are hashed by, or null. */
    static @Nullable Property hashProperty(FieldTable arguments) {
        return switch (text(arguments, HASH_PROPERTY)) {
            case "correlation_id" -> Property.CORRELATION_ID;
            case "message_id" -> Property.MESSAGE_ID;
            case "timestamp" -> Property.TIMESTAMP;
            case null, default -> null;
        };
    }

    private static void checkHistory(FieldTable arguments) {
        FieldValue length = arguments.get(HISTORY_LENGTH);
        if (length != null && historyLength(arguments) < 1) {
            throw refused(
                    "Invalid argument "
                            + length.value()
                            + ", 'x-recent-history-length' must be a positive integer");
        }
    }

    /** Returns the number of messages that are kept for later bindings. */
    static long historyLength(FieldTable arguments) {
        FieldValue length = arguments.get(HISTORY_LENGTH);
        if (length == null) {
            return DEFAULT_HISTORY;
        }
        return length.value() instanceof Long number ? number : -1;
    }

    /**
     * Returns the type by which a delayed exchange routes.
     *
     * @throws AmqpException PRECONDITION_FAILED if the type is missing or unknown, or is delayed or
     *     recent-history
     */
    static ExchangeType delayedType(FieldTable arguments) {
        String name = text(arguments, DELAYED_TYPE);
        ExchangeType type = name == null ? null : ExchangeType.of(name);
        if (name != null && type == null) {
            throw refused("unknown exchange type '" + name + "'");
        } else if (type == null
                || type == ExchangeType.DELAYED_MESSAGE
                || type == ExchangeType.RECENT_HISTORY) {
            throw refused("Invalid argument, 'x-delayed-type' must be an existing exchange type");
        }
        return type;
    }

    static @Nullable String text(FieldTable arguments, String name) {
        FieldValue value = arguments.get(name);
        return value != null && value.value() instanceof String text ? text : null;
    }

    private static AmqpException refused(String text) {
        return new AmqpException(ReplyCode.PRECONDITION_FAILED, text);
    }
}
