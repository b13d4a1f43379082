// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.StreamArguments;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;

import org.jspecify.annotations.Nullable;

/** The checks of a declaration that depend neither on the user nor on existing objects. */
public final class Declarations {
    private static final String ALTERNATE = "alternate-exchange";

    private Declarations() {}

    /**
     * Validates the name and arguments of a new queue.
     *
     * @throws AmqpException with RabbitMQ's error text
     */
    public static void checkNew(DeclaredQueue.Request wanted, String virtualHost) {
        Names.check("queue", wanted.name());
        checkArguments(wanted, virtualHost);
    }

    static void checkArguments(DeclaredQueue.Request wanted, String virtualHost) {
        String thing = Names.of("queue", wanted.name(), virtualHost);
        if (StreamArguments.isStream(wanted.arguments())) {
            StreamArguments.check(wanted, thing);
            if (wanted.arguments().get(DeclaredQueue.SELECTOR) != null) {
                throw new AmqpException(
                        ReplyCode.PRECONDITION_FAILED,
                        "stream " + thing + " cannot have a selector");
            }
        } else {
            QueueArguments.check(wanted, thing);
        }
    }

    /**
     * Returns the exchange that exchange.declare requests.
     *
     * @throws AmqpException if the name is empty or the type is unknown
     */
    public static Exchange exchange(ExchangeDeclare method) {
        ExchangeType type = ExchangeType.of(method.type());
        if (type == null) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "unknown exchange type '" + method.type() + "'");
        }
        String name = Names.strip(method.exchange());
        Topology.checkNotDefault(name);
        return new Exchange(
                name,
                type,
                method.durable(),
                method.autoDelete(),
                method.internal(),
                method.arguments());
    }

    /**
     * Validates the name and alternate exchange of a new exchange.
     *
     * @throws AmqpException with RabbitMQ's error text
     */
    public static void checkNew(Exchange wanted, String virtualHost) {
        Names.check("exchange", wanted.name());
        alternate(wanted, virtualHost);
    }

    /** Returns the alternate exchange for unroutable messages, or null. */
    static @Nullable String alternate(Exchange wanted, String virtualHost) {
        FieldValue value = wanted.arguments().get(ALTERNATE);
        if (value == null) {
            return null;
        }
        if (!(value.value() instanceof String alternate)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "invalid type '"
                            + value.typeName()
                            + "' for arg '"
                            + ALTERNATE
                            + "' in "
                            + Names.of("exchange", wanted.name(), virtualHost));
        }
        return alternate;
    }
}
