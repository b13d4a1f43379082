// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** The bindings from one exchange, indexed for the lookup that its type needs. */
interface Bindings {
    void add(Binding binding);

    void remove(Binding binding);

    /** Passes each binding that matches the message to the consumer, possibly more than once. */
    void match(String routingKey, BasicProperties properties, Consumer<Binding> matched);

    /** Returns RabbitMQ's error text if the binding is invalid for the exchange type, or null. */
    static @Nullable String fault(ExchangeType type, Binding binding) {
        return switch (type) {
            case HEADERS -> HeadersBindings.fault(binding.arguments());
            case CONSISTENT_HASH -> Hashes.weightFault(binding.routingKey());
            case LOCAL_RANDOM ->
                    !binding.toQueue()
                            ? "Destination not found"
                            : binding.routingKey().isEmpty()
                                    ? null
                                    : "Non empty binding '"
                                            + binding.routingKey()
                                            + "' key not permitted";
            default -> null;
        };
    }

    static Bindings of(Exchange exchange) {
        return switch (exchange.matching()) {
            case DIRECT -> new DirectBindings();
            case FANOUT -> new FanoutBindings();
            case TOPIC -> new TopicBindings();
            case HEADERS -> new HeadersBindings();
            case CONSISTENT_HASH -> new PickingBindings(Hashes.consistent(exchange.arguments()));
            case MODULUS_HASH -> new PickingBindings(Hashes.modulus());
            case RANDOM, LOCAL_RANDOM -> new PickingBindings(Hashes.random());
            case RECENT_HISTORY, DELAYED_MESSAGE ->
                    throw new IllegalStateException(
                            exchange + " must use the routing rules of another exchange type");
        };
    }
}
