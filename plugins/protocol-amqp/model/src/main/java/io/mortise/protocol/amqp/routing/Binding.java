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
     * The beginnings of the topics that a wildcard of {@code amq.topic} does not match. They hold
     * the messages of queues and other exchanges, and those that RocketMQ's consumers get again.
     */
    public static final List<String> UNSHARED_PREFIXES = List.of("amq.", "rocketmq.");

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
     * Returns true for a binding of {@code amq.topic} that begins with a wildcard or has {@code #}
     * before its last word. Its queue reads the messages of all protocols with a wider filter, and
     * a selector on their address.
     */
    public boolean isPattern() {
        return toQueue && selectsSharedAddresses() && !isFilterPattern();
    }

    /**
     * Returns true for a binding of {@code amq.topic} whose key can match other protocols'
     * messages.
     */
    public boolean selectsSharedAddresses() {
        return source.equals(Exchange.AMQ_TOPIC)
                && !routingKey.isEmpty()
                && Words.of(routingKey).size() <= MAX_WORDS
                && !isUnshared(routingKey);
    }

    /**
     * Returns true if a key of {@code amq.topic} names a topic that no {@linkplain #isPattern
     * pattern} reads.
     */
    static boolean isUnshared(String key) {
        return UNSHARED_PREFIXES.stream().anyMatch(it -> key.startsWith(it.replace(".", "%2E")));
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

    /**
     * Returns true if an address filter without a selector can express the key in a topic exchange.
     */
    public boolean isFilterPattern() {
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
