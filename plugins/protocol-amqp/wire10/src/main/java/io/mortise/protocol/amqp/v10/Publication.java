// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.handler.Router;
import io.mortise.protocol.amqp.handler.Topology;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.NodeAddress;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.transport.AmqpError;

import java.util.List;

/**
 * A client's message in the form in which it is routed and stored.
 *
 * @param body need not be released
 */
record Publication(
        Session session,
        IncomingDelivery delivery,
        NodeAddress address,
        RoutingKeys keys,
        BasicProperties properties,
        ByteBuf body) {
    /** The prefixes of the names that the broker gives to exclusive queues. */
    private static final List<String> TEMPORARY_QUEUES =
            List.of("amq.dyn-", "amq.gen-", "amq.rabbitmq.reply-to.");

    private Router router() {
        return session.connection().services().router();
    }

    /** Authorizes the message, and finds the queues that have room for it now. */
    Targets route() {
        return router().targets(
                        session.connection(), address.exchange(), address.key(), keys, properties)
                .admitted();
    }

    /** Returns true if the message reaches no queue or topic. A JMS topic needs no subscriber. */
    boolean isUnroutable(Targets targets) {
        return !targets.routed() && targets.count() == 0 && !address.kind().isTopic();
    }

    /**
     * Returns true for a message to a temporary queue. It is unroutable once its requester has
     * disconnected.
     */
    boolean isToTemporaryQueue() {
        return address.isQueue() && TEMPORARY_QUEUES.stream().anyMatch(address.key()::startsWith);
    }

    /** Returns true for a message to a temporary topic whose requester has disconnected. */
    boolean isToDeletedTemporaryTopic() {
        return address.exchange().startsWith("jms.temporary-")
                && session.connection().enteredHost().table().exchange(address.exchange()) == null;
    }

    /** Returns the error for an unroutable message. */
    RuntimeException unroutable() {
        return address.isQueue()
                ? Topology.missing(session.connection().enteredHost(), address.key())
                : new ConditionException(
                        AmqpError.NOT_FOUND, "no queue is bound to '" + address.path() + "'");
    }

    /** Returns the error for a message that a full queue refuses. */
    static ConditionException full(Targets targets) {
        return ConditionException.queueFull(targets.refusing().getFirst().name());
    }

    /** Appends the message. The callback is called once per address, and at least once. */
    void append(Publisher publisher, Targets targets, PublishCallback callback) {
        BasicProperties shown =
                router().replies(session.connection())
                        .forOtherProtocols(address.exchange(), properties);
        router().append(publisher, targets, ranked(shown, targets), null, body, callback);
    }

    /**
     * Adds the default priority of AMQP 1.0 for a JMS queue of 0.9.0, which has none of its own.
     */
    private BasicProperties ranked(BasicProperties given, Targets targets) {
        if (given.has(Property.PRIORITY)) {
            return given;
        }
        for (String name : targets.queues()) {
            DeclaredQueue queue = session.connection().enteredHost().queue(name);
            if (queue != null && queue.isArtemis() && !queue.hasDefaultPriority()) {
                return given.change()
                        .number(Property.PRIORITY, DeclaredQueue.DEFAULT_PRIORITY)
                        .build()
                        .withLogHeaders(given.logHeaders());
            }
        }
        return given;
    }

    /**
     * Updates the statistics and histories, and dead-letters the message for the full queues that
     * ask for it.
     */
    void record(Targets targets) {
        router().record(
                        session.connection(),
                        targets,
                        address.exchange(),
                        address.key(),
                        properties,
                        body);
        router().deadLetterRefused(
                        session.connection(), targets, address.exchange(), keys, properties, body);
        if (targets.routed()) {
            session.statistics().count(Step.ROUTED, targets.queues().size());
        } else {
            session.statistics()
                    .count(
                            isUnroutable(targets) && !delivery.isSettled()
                                    ? Step.RETURNED
                                    : Step.DROPPED,
                            1);
        }
    }
}
