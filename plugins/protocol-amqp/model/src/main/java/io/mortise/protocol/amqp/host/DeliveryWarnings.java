// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.routing.Binding;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Logs a warning when clients use a feature in a way that can lose or reorder messages without an
 * error, once for each queue or exchange. Thread-safe.
 */
public final class DeliveryWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryWarnings.class);
    private static final int MAX_SUBJECTS = 100;

    private static final String ARTEMIS_ADVICE =
            " Delete the queue when it is empty, and let a JMS client create it";

    private final String host;
    private final Map<String, Set<String>> subjectsByMessage = new ConcurrentHashMap<>();
    private final AtomicBoolean warnedOfDeliveryLimit = new AtomicBoolean();

    DeliveryWarnings(String host) {
        this.host = host;
    }

    /** Called for a message with a priority that is routed to a quorum queue of 0.9.0. */
    public void quorumPriority(long priority, String exchange) {
        if (priority > 0 && priority <= DeclaredQueue.DEFAULT_PRIORITY) {
            warn(
                    "Exchange '{}' in vhost '{}' routes messages of priority 1 to 4 to a quorum"
                        + " queue of release 0.9.0 or earlier, where they overtake messages without"
                        + " a priority. Create the queue anew",
                    exchange);
        }
    }

    /** Called when a classic or quorum queue is declared, recovered or changed by a policy. */
    void configured(String queue, FieldTable arguments, Map<String, Object> policies) {
        if (QueueSettings.isQuorum(arguments)) {
            // This is the default of all quorum queues, so only the first one is named.
            if (arguments.get("x-delivery-limit") == null
                    && !policies.containsKey("delivery-limit")
                    && !warnedOfDeliveryLimit.getAndSet(true)) {
                warn(
                        "Quorum queue '{}' in vhost '{}' sets no delivery limit. As in RabbitMQ 4,"
                            + " such queues drop or dead-letter a message that is requeued more"
                            + " than 20 times; RabbitMQ 3 has no limit. Set x-delivery-limit or the"
                            + " policy delivery-limit, to -1 for no limit",
                        queue);
            }
        }
    }

    /** Called for a message that AMQP 1.0 consumers keep returning to a queue without a limit. */
    public void keepsReturning(String queue) {
        warn(
                "A message of queue '{}' in vhost '{}' has returned 100 times, and may block the"
                        + " later ones, because the queue has no delivery limit."
                        + ARTEMIS_ADVICE,
                queue);
    }

    /** Called for a message with a group id that is routed to a queue without groups. */
    public void groupIgnored(String queue) {
        warn(
                "Queue '{}' in vhost '{}' ignores JMSXGroupID, so several consumers can process one"
                        + " group out of order."
                        + ARTEMIS_ADVICE,
                queue);
    }

    /** Called when an AMQP 1.0 consumer joins a queue to which a policy does not apply. */
    public void policyIgnored(String queue) {
        warn(
                "Queue '{}' in vhost '{}' ignores a whole policy, because classic queues have no"
                        + " delivery-limit."
                        + ARTEMIS_ADVICE,
                queue);
    }

    void notParked(String queue) {
        warn(
                "Queue '{}' in vhost '{}' drops messages that have expired or exceed its length"
                        + " limit. To keep them, give it a dead letter exchange",
                queue);
    }

    void parkingTaken(String queue) {
        warn(
                "Queue '{}' in vhost '{}' keeps its dead letters, because a temporary queue or a"
                        + " subscription has the name of its dead letter queue. Delete that queue",
                queue);
    }

    void cannotPark(String queue) {
        warn(
                "Queue '{}' in vhost '{}' keeps its dead letters, because its dead letter queue"
                        + " cannot be created. Check the limit of queues",
                queue);
    }

    void mixedExpirations(String queue) {
        warn(
                "Queue '{}' in vhost '{}' dead-letters messages with different expirations as each"
                    + " one expires. RabbitMQ keeps the order of the queue. If that order matters,"
                    + " give all messages the same expiration",
                queue);
    }

    void deadLetterHeld(String queue) {
        warn(
                "Queue '{}' in vhost '{}' is full, so dead letters wait for it and may arrive out"
                        + " of order. Raise its limit or add consumers",
                queue);
    }

    void deadLetterRefused(String queue) {
        warn(
                "Queue '{}' in vhost '{}' is full and misses dead letters that other queues accept."
                        + " Raise its limit, or use the dead letter strategy at-least-once",
                queue);
    }

    /**
     * Called for a dead letter that the author of its route may not publish.
     *
     * @param kept false if the queue has refused the message, and so cannot keep it
     */
    void deadLetterDenied(String queue, DeadLetterTarget target, String reason, boolean kept) {
        String message =
                "Queue '{}' in vhost '{}' {} dead letters for exchange '{}' with {}, because {}."
                        + " They are checked against the user who has set this route. Give that"
                        + " user the right, or change the route";
        if (isFirst(message, queue)) {
            LOG.warn(
                    message,
                    printable(queue),
                    host,
                    kept ? "keeps" : "drops",
                    printable(target.exchange()),
                    target.routingKey() == null
                            ? "their own keys"
                            : "key '" + printable(target.routingKey()) + "'",
                    printable(reason));
        }
    }

    void deadLetterDropped(String exchange) {
        warn(
                "Dead letters for exchange '{}' in vhost '{}' are dropped, because it does not"
                    + " exist or routes them to no queue, or only in a cycle. Bind a queue to it",
                exchange);
    }

    void deadLetterRepeated(String queue) {
        warn(
                "Queue '{}' in vhost '{}' forwards a dead letter from before the last start. If the"
                        + " broker crashed, the letter may arrive twice",
                queue);
    }

    /** Called at the start for a queue with a {@linkplain Binding#isTap tap}. */
    void storedTap(String queue) {
        warn(
                "Queue '{}' in vhost '{}' is bound to amq.topic with a key that begins with"
                        + " 'amq%2E', which selects the messages of other queues or exchanges. They"
                        + " stay in the queue unless a consumer may read their source. Delete the"
                        + " queue if this is not intended",
                queue);
    }

    /** Called if the settings of its topic keep a queue or stream from accepting a relayed copy. */
    void copyRefused(String queue, String reason) {
        String message =
                "Queue '{}' in vhost '{}' cannot accept a message: {}. The message is held and"
                    + " retried, and later ones wait behind it. Change the settings of the queue's"
                    + " topic";
        if (isFirst(message, queue)) {
            LOG.warn(message, printable(queue), host, printable(reason));
        }
    }

    private void warn(String message, String subject) {
        if (isFirst(message, subject)) {
            LOG.warn(message, printable(subject), host);
        }
    }

    private boolean isFirst(String message, String subject) {
        Set<String> subjects =
                subjectsByMessage.computeIfAbsent(message, _ -> ConcurrentHashMap.newKeySet());
        return subjects.size() < MAX_SUBJECTS && subjects.add(subject);
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
