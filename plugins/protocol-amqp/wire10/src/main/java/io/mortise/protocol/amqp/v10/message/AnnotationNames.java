// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import java.util.Set;

/** The names of message annotations, from RabbitMQ 4 and the AMQP JMS mapping. */
final class AnnotationNames {
    static final String EXCHANGE = "x-exchange";
    static final String ROUTING_KEY = "x-routing-key";
    static final String STREAM_OFFSET = "x-stream-offset";
    static final String DEATHS = "x-opt-deaths";
    static final String DELIVERY_TIME = "x-opt-delivery-time";
    static final String DELIVERY_DELAY = "x-opt-delivery-delay";
    static final String JMS_PREFIX = "x-opt-jms-";
    static final String JMS_DESTINATION = JMS_PREFIX + "dest";
    static final String JMS_REPLY_TO = JMS_PREFIX + "reply-to";
    static final String JMS_MESSAGE_TYPE = JMS_PREFIX + "msg-type";

    private static final Set<String> DEATH_SUMMARIES =
            Set.of(
                    "x-first-death-reason",
                    "x-first-death-queue",
                    "x-first-death-exchange",
                    "x-last-death-reason",
                    "x-last-death-queue",
                    "x-last-death-exchange");

    private AnnotationNames() {}

    /**
     * Returns true for an annotation that describes a delivery, and is dropped if a client sends
     * it.
     */
    static boolean isSetByBroker(String name) {
        return name.equals(EXCHANGE)
                || name.equals(ROUTING_KEY)
                || name.equals(STREAM_OFFSET)
                || name.equals(DEATHS)
                || isDeathSummary(name);
    }

    static boolean isDeathSummary(String name) {
        return DEATH_SUMMARIES.contains(name);
    }
}
