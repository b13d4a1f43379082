// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates the arguments of queue.declare, with RabbitMQ's error texts. */
final class QueueArguments {
    private static final String TYPE = "x-queue-type";
    private static final String CLASSIC = "classic";
    private static final String QUORUM = "quorum";
    private static final String RETRY_MIN = "x-delayed-retry-min";
    private static final String RETRY_MAX = "x-delayed-retry-max";
    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";

    /** RabbitMQ's maximum duration: ten years. */
    private static final long MAX_MILLIS = 315_360_000_000L;

    private static final long MAX_PRIORITIES = 255;

    /** Validates an argument value, and returns the error text or null. */
    private interface Rule {
        @Nullable String fault(FieldValue value, FieldTable arguments);
    }

    private static final Map<String, Rule> RULES = new LinkedHashMap<>();

    static {
        RULES.put("x-expires", (value, _) -> number(value, 1, MAX_MILLIS, "value_too_large"));
        RULES.put("x-message-ttl", (value, _) -> number(value, 0, MAX_MILLIS, "value_too_large"));
        RULES.put(DEAD_LETTER_EXCHANGE, (value, _) -> type(value, 'S'));
        RULES.put(
                "x-dead-letter-routing-key",
                (value, arguments) ->
                        value.type() == 'S' && arguments.get(DEAD_LETTER_EXCHANGE) == null
                                ? "routing_key_but_no_dlx_defined"
                                : type(value, 'S'));
        RULES.put(
                "x-dead-letter-strategy",
                (value, _) ->
                        oneOf(value, "invalid_dlx_strategy", "at-most-once", "at-least-once"));
        RULES.put("x-max-length", (value, _) -> notNegative(value));
        RULES.put("x-max-length-bytes", (value, _) -> notNegative(value));
        RULES.put(
                "x-max-priority",
                (value, _) -> number(value, 0, MAX_PRIORITIES, "max_value_exceeded"));
        RULES.put(
                "x-overflow",
                (value, _) ->
                        oneOf(
                                value,
                                "invalid_overflow",
                                "drop-head",
                                "reject-publish",
                                "reject-publish-dlx"));
        RULES.put("x-single-active-consumer", (value, _) -> type(value, 't'));
        RULES.put("x-delivery-limit", (value, _) -> whole(value));
        RULES.put("x-consumer-timeout", (value, _) -> notNegative(value));
        RULES.put(
                "x-delayed-retry-type",
                (value, _) ->
                        oneOf(
                                value,
                                "invalid_delayed_retry_type",
                                "disabled",
                                "all",
                                "failed",
                                "returned"));
        RULES.put(DeclaredQueue.SELECTOR, (value, _) -> selector(value));
        RULES.put(RETRY_MIN, (value, _) -> number(value, 1, MAX_MILLIS, "value_too_large"));
        RULES.put(RETRY_MAX, (value, _) -> number(value, 1, MAX_MILLIS, "value_too_large"));
    }

    /** The arguments that each queue type does not support. */
    private static final Map<String, Set<String>> NOT_OF =
            Map.of(
                    CLASSIC,
                    Set.of(
                            "x-delivery-limit",
                            "x-dead-letter-strategy",
                            "x-quorum-initial-group-size",
                            "x-delayed-retry-type",
                            RETRY_MIN,
                            RETRY_MAX,
                            "x-max-age",
                            "x-stream-max-segment-size-bytes",
                            "x-stream-filter-size-bytes",
                            "x-initial-cluster-size"),
                    QUORUM,
                    Set.of(
                            "x-max-priority",
                            "x-queue-mode",
                            "x-queue-version",
                            "x-max-age",
                            "x-stream-max-segment-size-bytes",
                            "x-stream-filter-size-bytes",
                            "x-initial-cluster-size"));

    private QueueArguments() {}

    /**
     * Validates a declaration.
     *
     * @param queue the queue as named in error texts
     */
    static void check(DeclaredQueue.Request wanted, String queue) {
        FieldTable arguments = wanted.arguments();
        if (arguments.isEmpty()) {
            return;
        }
        FieldValue exchange = arguments.get(DEAD_LETTER_EXCHANGE);
        if (exchange != null && exchange.type() != 'S') {
            throw refused(
                    "invalid type '"
                            + exchange.typeName()
                            + "' for arg '"
                            + DEAD_LETTER_EXCHANGE
                            + "' in "
                            + queue);
        }
        String type = type(arguments, queue);
        RULES.forEach(
                (name, rule) -> {
                    FieldValue value = arguments.get(name);
                    String fault =
                            value == null || isForeign(type, name)
                                    ? null
                                    : rule.fault(value, arguments);
                    if (fault != null) {
                        throw invalid(name, queue, fault);
                    }
                });
        for (String name : arguments.values().keySet()) {
            if (isForeign(type, name)) {
                throw refused(
                        "invalid arg '"
                                + name
                                + "' for "
                                + queue
                                + " of queue type rabbit_"
                                + type
                                + "_queue");
            }
        }
        if (type.equals(QUORUM)) {
            checkQuorum(wanted, queue);
        }
    }

    private static boolean isForeign(String type, String argument) {
        return NOT_OF.getOrDefault(type, Set.of()).contains(argument);
    }

    private static void checkQuorum(DeclaredQueue.Request wanted, String queue) {
        String property =
                wanted.autoDelete()
                        ? "auto-delete"
                        : wanted.owner() != null
                                ? "exclusive-owner"
                                : wanted.durable() ? null : "non-durable";
        if (property != null) {
            throw refused("invalid property '" + property + "' for " + queue);
        }
    }

    /** Rejects a declaration that differs from the existing queue. */
    static void checkSame(DeclaredQueue there, DeclaredQueue.Request wanted, String queue) {
        Equivalence same = new Equivalence(queue);
        same.check("durable", there.durable(), wanted.durable() && wanted.owner() == null);
        same.check("auto_delete", there.autoDelete(), wanted.autoDelete());
        for (String name : RULES.keySet()) {
            same.check(name, there.arguments(), wanted.arguments());
        }
        if (there.isQuorum() != type(wanted.arguments(), queue).equals(QUORUM)) {
            same.check(TYPE, there.arguments(), wanted.arguments());
        }
    }

    private static String type(FieldTable arguments, String queue) {
        FieldValue type = arguments.get(TYPE);
        if (type == null) {
            return CLASSIC;
        }
        String fault = type(type, 'S');
        if (fault != null) {
            throw invalid(TYPE, queue, fault);
        }
        return switch (String.valueOf(type.value())) {
            case CLASSIC, "" -> CLASSIC;
            case QUORUM -> QUORUM;
            default ->
                    throw invalid(TYPE, queue, "\"unsupported queue type '" + type.value() + "'\"");
        };
    }

    // Value checks, with error texts as RabbitMQ prints them

    private static @Nullable String type(FieldValue value, char type) {
        return value.type() == type ? null : "{unacceptable_type," + value.typeName() + "}";
    }

    private static @Nullable String selector(FieldValue value) {
        try {
            var _ = new Selector(String.valueOf(value.value()));
            return type(value, 'S');
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    private static @Nullable String whole(FieldValue value) {
        return value.isWhole() ? null : "\"expected integer, got " + value.typeName() + "\"";
    }

    private static @Nullable String notNegative(FieldValue value) {
        return number(value, 0, Long.MAX_VALUE, "");
    }

    private static @Nullable String number(FieldValue value, long least, long most, String beyond) {
        if (!(value.value() instanceof Long number)) {
            return whole(value);
        } else if (number < 0) {
            return "{value_negative," + number + "}";
        } else if (number < least) {
            return "{value_zero," + number + "}";
        }
        return number > most ? "{" + beyond + "," + number + "}" : null;
    }

    private static @Nullable String oneOf(FieldValue value, String fault, String... known) {
        return value.type() == 'S' && !List.of(known).contains(String.valueOf(value.value()))
                ? fault
                : type(value, 'S');
    }

    private static AmqpException invalid(String argument, String queue, String why) {
        return refused("invalid arg '" + argument + "' for " + queue + ": " + why);
    }

    private static AmqpException refused(String text) {
        return new AmqpException(ReplyCode.PRECONDITION_FAILED, text);
    }
}
