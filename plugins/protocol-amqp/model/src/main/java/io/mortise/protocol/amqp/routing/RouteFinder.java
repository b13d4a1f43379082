// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Routes one message through the exchanges. Each exchange is visited once, so cycles terminate. */
final class RouteFinder {
    private final Map<String, Node> exchanges;
    private final Set<String> allQueues;
    private final String routingKey;
    private final List<String> more;
    private final BasicProperties properties;
    private final Set<String> queues = new LinkedHashSet<>();
    private final Set<String> byFilter = new LinkedHashSet<>();
    private final Set<String> byPattern = new HashSet<>(0);
    private final List<Route.Shared> behind = new ArrayList<>(0);
    private final Set<String> delayed = new HashSet<>(0);
    private final List<Route.History> remembering = new ArrayList<>(0);
    private final Set<String> seen = new HashSet<>();
    private final Deque<String> next = new ArrayDeque<>();

    /** The exchanges that were reached through a delayed exchange. */
    private final Set<String> late = new HashSet<>(0);

    private Set<String> stops = Set.of();
    private List<String> deferring = List.of();

    RouteFinder(
            Map<String, Node> exchanges,
            Set<String> allQueues,
            String routingKey,
            List<String> more,
            BasicProperties properties) {
        this.exchanges = exchanges;
        this.allQueues = allQueues;
        this.routingKey = routingKey;
        this.more = more;
        this.properties = properties;
    }

    /** Makes the message skip an exchange. */
    RouteFinder avoiding(String exchange) {
        seen.add(exchange);
        return this;
    }

    /** Ends the route at these delayed exchanges, unless it has passed another one before. */
    RouteFinder stoppingAt(Set<String> delayedExchanges) {
        stops = delayedExchanges;
        return this;
    }

    Route from(String first) {
        enter(first, false);
        while (!next.isEmpty()) {
            visit(next.remove(), first);
        }
        return queues.isEmpty() && remembering.isEmpty() && deferring.isEmpty()
                ? Route.NOWHERE
                : new Route(
                        queues,
                        byFilter,
                        byPattern,
                        behind,
                        delayed,
                        deferring,
                        remembering,
                        seen.contains(Exchange.AMQ_TOPIC));
    }

    private void enter(String exchange, boolean delays) {
        if (seen.add(exchange)) {
            next.add(exchange);
            if (delays) {
                late.add(exchange);
            }
        }
    }

    private void visit(String name, String first) {
        boolean delays = late.contains(name);
        if (name.equals(Exchange.DEFAULT)) {
            toQueue(routingKey, first.isEmpty(), delays);
            more.forEach(key -> toQueue(key, false, delays));
            return;
        }
        Node node = exchanges.get(name);
        if (node != null) { // an alternate exchange need not exist
            visit(node, name.equals(first), delays);
        }
    }

    private void visit(Node node, boolean isFirst, boolean isLate) {
        Exchange exchange = node.exchange;
        boolean delays = isLate || exchange.type() == ExchangeType.DELAYED_MESSAGE;
        if (delays && !isFirst && !isLate && stops.contains(exchange.name())) {
            deferring = Stream.concat(deferring.stream(), Stream.of(exchange.name())).toList();
            return;
        }
        if (exchange.type() == ExchangeType.RECENT_HISTORY) {
            remembering.add(new Route.History(exchange.name(), delays));
        }
        List<Binding> matched = new ArrayList<>();
        node.matching.match(routingKey, properties, matched::add);
        if (isFirst) {
            for (Binding binding : matched) {
                if (binding.isFilter(exchange.matching())) {
                    byFilter.add(binding.destination());
                } else if (binding.isPattern() && !Binding.isUnshared(routingKey)) {
                    byPattern.add(binding.destination());
                }
            }
        } else if (!delays && !seen.contains(Exchange.AMQ_TOPIC)) {
            // An append to an address of amq.topic would also reach the other protocols. Behind it,
            // the
            // topic of an exchange would show the message to users who are denied its address.
            Set<String> readers =
                    matched.stream()
                            .filter(it -> it.isFilter(exchange.matching()))
                            .map(Binding::destination)
                            .collect(Collectors.toSet());
            if (readers.size() > 1) {
                behind.add(new Route.Shared(exchange, readers));
            }
        }
        if (!exchange.matching().picksOne()) {
            more.forEach(key -> node.matching.match(key, properties, matched::add));
        }
        for (Binding binding : matched) {
            if (binding.toQueue()) {
                add(binding.destination(), delays);
            } else {
                enter(binding.destination(), delays);
            }
        }
        String alternate = node.alternate;
        if (matched.isEmpty() && alternate != null) {
            enter(alternate, delays);
        }
    }

    private void toQueue(String name, boolean filter, boolean delays) {
        if (allQueues.contains(name)) {
            add(name, delays);
            if (filter) {
                byFilter.add(name);
            }
        }
    }

    private void add(String queue, boolean delays) {
        if (queues.add(queue) && delays) {
            delayed.add(queue);
        }
    }
}
