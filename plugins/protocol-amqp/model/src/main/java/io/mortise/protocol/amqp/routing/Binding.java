// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.FieldTable;

import java.util.List;

/**
 * A binding, which routes matching messages from {@code source} to {@code destination}.
 *
 * @param toQueue whether the destination is a queue, not an exchange
 */
public record Binding(
        String source,
        boolean toQueue,
        String destination,
        String routingKey,
        FieldTable arguments) {
    /**
     * The maximum number of words in a filter, which leaves room for the exchange's address levels.
     */
    private static final int MAX_WORDS = 190;

    /**
     * Returns true if the binding can be expressed as an address filter, whose wildcards match one
     * word or all remaining words. One append then reaches all queues with such bindings.
     *
     * @param type the {@linkplain Exchange#matching matching type} of the source
     */
    public boolean isFilter(ExchangeType type) {
        return toQueue
                && switch (type) {
                    case DIRECT, FANOUT -> true;
                    case TOPIC -> isFilterPattern();
                    default -> false;
                };
    }

    /**
     * Returns true for a tap: a filter of {@code amq.topic} whose first word names a topic that
     * begins with {@code amq.}. Queues and the other exchanges store their messages in such topics.
     */
    public boolean isTap() {
        return source.equals(Exchange.AMQ_TOPIC)
                && routingKey.startsWith("amq%2E")
                && isFilter(ExchangeType.TOPIC);
    }

    /** Returns this binding with its arguments in the order of their names. */
    Binding sorted() {
        return new Binding(source, toQueue, destination, routingKey, arguments.sorted());
    }

    private boolean isFilterPattern() {
        List<String> words = Words.of(routingKey);
        if (words.size() > MAX_WORDS
                || words.subList(0, Math.max(0, words.size() - 1)).contains("#")) {
            return false;
        }
        // For amq.topic the first word names a topic, so a wildcard would match other exchanges'
        // topics.
        return !source.equals(Exchange.AMQ_TOPIC)
                || !words.isEmpty() && !words.get(0).equals("*") && !words.get(0).equals("#");
    }
}
