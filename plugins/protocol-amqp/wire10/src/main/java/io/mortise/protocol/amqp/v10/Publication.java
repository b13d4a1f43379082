// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.handler.Router;
import io.mortise.protocol.amqp.handler.Topology;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.NodeAddress;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.transport.AmqpError;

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

    /** Returns the error for an unroutable message. */
    RuntimeException unroutable() {
        return address.isQueue()
                ? Topology.missing(session.connection().enteredHost(), address.key())
                : new ConditionException(
                        AmqpError.NOT_FOUND, "no queue is bound to '" + address.path() + "'");
    }

    /** Returns the error for a message that a full queue refuses. */
    static ConditionException full(Targets targets) {
        return new ConditionException(
                AmqpError.RESOURCE_LIMIT_EXCEEDED,
                "queue '" + targets.refusing().getFirst().name() + "' is full");
    }

    /** Appends the message. The callback is called once per address, and at least once. */
    void append(Publisher publisher, Targets targets, PublishCallback callback) {
        router().append(publisher, targets, properties, null, body, callback);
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
