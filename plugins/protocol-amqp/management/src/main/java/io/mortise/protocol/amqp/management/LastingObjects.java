// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.BindingObject;
import io.mortise.spi.protocol.TopologyObject.ExchangeObject;
import io.mortise.spi.protocol.TopologyObject.PolicyObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The objects of a virtual host that last until they are deleted. The others belong to the broker
 * or to the clients that declared them.
 *
 * @param host null if the virtual host is not in use, and so has only the built-in exchanges
 */
record LastingObjects(@Nullable VirtualHost host) {
    static boolean lasts(Exchange exchange) {
        return exchange.durable() && !exchange.autoDelete();
    }

    static boolean lasts(DeclaredQueue queue) {
        return queue.durable()
                && !queue.autoDelete()
                && queue.owner() == null
                && !DefinitionRoutes.isSystem(queue.name());
    }

    /** Returns true if both ends last, which the built-in exchanges do. */
    boolean lasts(Binding binding) {
        return hasExchange(binding.source())
                && (binding.toQueue()
                        ? hasQueue(binding.destination())
                        : hasExchange(binding.destination()));
    }

    boolean hasExchange(String name) {
        Exchange exchange = anyExchange(name);
        return exchange != null && lasts(exchange);
    }

    boolean hasQueue(String name) {
        DeclaredQueue queue = anyQueue(name);
        return queue != null && lasts(queue);
    }

    /** Returns the exchange with a name, whether or not it lasts. */
    @Nullable Exchange anyExchange(String name) {
        return host != null
                ? host.table().exchange(name)
                : VirtualHost.SYSTEM_EXCHANGES.stream()
                        .filter(it -> it.name().equals(name))
                        .findAny()
                        .orElse(null);
    }

    /** Returns the queue with a name, whether or not it lasts. */
    @Nullable DeclaredQueue anyQueue(String name) {
        return host == null ? null : host.queue(name);
    }

    /**
     * Returns the stored bindings that match. They may differ in the order of arguments and the
     * width of numbers.
     */
    List<Binding> bindings(BindingObject wanted) {
        if (host == null) {
            return List.of();
        }
        return (wanted.toQueue()
                        ? host.table().bindingsTo(wanted.destination())
                        : host.table().bindings())
                .stream()
                        .filter(
                                it ->
                                        it.source().equals(wanted.source())
                                                && it.routingKey().equals(wanted.routingKey()))
                        .filter(it -> describe(it).equals(wanted) && lasts(it))
                        .toList();
    }

    @Nullable PolicyObject policy(PolicyObject named) {
        Policy policy = host == null ? null : host.policies().find(kind(named), named.name());
        return policy == null ? null : describe(kind(named), policy);
    }

    static Policies.Kind kind(PolicyObject policy) {
        return policy.operator() ? Policies.Kind.OPERATOR_POLICY : Policies.Kind.POLICY;
    }

    /** Returns the objects of a type, without the built-in exchanges. */
    Stream<? extends TopologyObject> all(Class<? extends TopologyObject> type) {
        VirtualHost used = host;
        if (used == null) {
            return Stream.empty();
        } else if (type == ExchangeObject.class) {
            return used.table().exchanges().stream()
                    .filter(it -> lasts(it) && !DefinitionRoutes.isSystem(it.name()))
                    .map(LastingObjects::describe);
        } else if (type == QueueObject.class) {
            return used.queues().stream()
                    .filter(it -> hasQueue(it.name()))
                    .map(it -> new QueueObject(it.name(), TypedArguments.of(it.arguments())));
        } else if (type == BindingObject.class) {
            return used.table().bindings().stream()
                    .filter(this::lasts)
                    .map(LastingObjects::describe)
                    .distinct();
        }
        return Stream.of(Policies.Kind.values())
                .flatMap(kind -> used.policies().list(kind).stream().map(it -> describe(kind, it)));
    }

    private static ExchangeObject describe(Exchange exchange) {
        return new ExchangeObject(
                exchange.name(),
                exchange.type().wireName(),
                exchange.internal(),
                TypedArguments.of(exchange.arguments()));
    }

    private static BindingObject describe(Binding binding) {
        return new BindingObject(
                binding.source(),
                binding.destination(),
                binding.toQueue(),
                binding.routingKey(),
                TypedArguments.of(binding.arguments()));
    }

    private static PolicyObject describe(Policies.Kind kind, Policy policy) {
        return new PolicyObject(
                policy.name(),
                kind == Policies.Kind.OPERATOR_POLICY,
                policy.pattern(),
                policy.target().wireName(),
                policy.priority(),
                new HashMap<String, @Nullable Object>(policy.definition()));
    }
}
