// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Logs a warning when clients use a feature in a way that can lose or reorder messages without an
 * error, once for each queue or exchange. Thread-safe.
 */
public final class DeliveryWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryWarnings.class);
    private static final int MAX_SUBJECTS = 100;
    private static final int RABBITMQ_DEFAULT_PRIORITY = 4;

    private final String host;
    private final Map<String, Set<String>> subjectsByMessage = new ConcurrentHashMap<>();

    DeliveryWarnings(String host) {
        this.host = host;
    }

    /** Called for a message with a priority that is routed to a quorum queue. */
    public void quorumPriority(long priority, String exchange) {
        if (priority > 0 && priority <= RABBITMQ_DEFAULT_PRIORITY) {
            warn(
                    "Exchange '{}' in vhost '{}' routes messages of priority 1 to 4 to a quorum"
                        + " queue. Unlike in RabbitMQ, they overtake messages without a priority."
                        + " Set a priority on every message, or on none",
                    exchange);
        }
    }

    void deadLetterRefused(String queue) {
        warn(
                "Queue '{}' in vhost '{}' is full and misses dead letters that other queues accept."
                        + " Raise its limit, or use the dead letter strategy at-least-once",
                queue);
    }

    void deadLetterRepeated(String queue) {
        warn(
                "Queue '{}' in vhost '{}' forwards a dead letter from before the last start. If the"
                        + " broker crashed, the letter may arrive twice",
                queue);
    }

    /** Called for a new binding. */
    void bound(Exchange source, Binding binding, boolean toStream) {
        if (binding.isFilter(source.matching()) && !toStream) {
            return;
        }
        if (source.name().equals(Exchange.AMQ_TOPIC)) {
            warn(
                    "A binding of amq.topic to '{}' in vhost '{}' gets messages from AMQP clients"
                        + " only, as copies that MQTT subscribers of '#' also see. To avoid both,"
                        + " bind a classic or quorum queue with a key that begins with a literal"
                        + " word and has '#' only at its end",
                    binding.destination());
        } else if (source.type() == ExchangeType.DELAYED_MESSAGE) {
            warn(
                    "A binding of a delayed exchange to '{}' in vhost '{}' applies when a message"
                            + " is published, not when it is due. It does not get messages that are"
                            + " already waiting",
                    binding.destination());
        }
    }

    private void warn(String message, String subject) {
        Set<String> subjects =
                subjectsByMessage.computeIfAbsent(message, _ -> ConcurrentHashMap.newKeySet());
        if (subjects.size() < MAX_SUBJECTS && subjects.add(subject)) {
            LOG.warn(message, subject.replaceAll("\\p{Cntrl}", "?"), host);
        }
    }
}
