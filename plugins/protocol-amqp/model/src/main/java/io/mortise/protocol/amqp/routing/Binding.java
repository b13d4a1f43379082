// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.FieldTable;

import java.util.List;

/**
 * Messages of {@code source} that match go to {@code destination}.
 *
 * @param toQueue whether the destination is a queue, not an exchange
 */
public record Binding(
        String source,
        boolean toQueue,
        String destination,
        String routingKey,
        FieldTable arguments) {
    /** More than an address may have levels, less the exchange's own. */
    private static final int MAX_WORDS = 190;

    /**
     * Whether a filter of addresses says the same, whose wildcards stand for one word or for all
     * that follow: then one append reaches this queue together with all others of that kind.
     *
     * @param type by which the source {@linkplain Exchange#matching decides}
     */
    public boolean isFilter(ExchangeType type) {
        return toQueue
                && switch (type) {
                    case DIRECT, FANOUT -> true;
                    case TOPIC -> isFilterPattern();
                    default -> false;
                };
    }

    private boolean isFilterPattern() {
        List<String> words = Words.of(routingKey);
        if (words.size() > MAX_WORDS
                || words.subList(0, Math.max(0, words.size() - 1)).contains("#")) {
            return false;
        }
        // Of amq.topic the first word names a topic: a wildcard there would find those of others.
        return !source.equals(Exchange.AMQ_TOPIC)
                || !words.isEmpty() && !words.get(0).equals("*") && !words.get(0).equals("#");
    }
}
