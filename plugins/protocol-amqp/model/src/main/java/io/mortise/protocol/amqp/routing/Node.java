// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** An exchange in the routing graph, with its incoming and outgoing bindings. */
final class Node {
    final Exchange exchange;
    final Bindings matching;
    final ExchangeCounts counts = new ExchangeCounts();

    /** The alternate exchange for unroutable messages, or null. */
    @Nullable String alternate;

    final Set<Binding> from = new LinkedHashSet<>();

    /** The subset of {@link #from} that leads to exchanges. */
    final Set<Binding> toExchanges = new LinkedHashSet<>(0);

    /** The members of {@link #from} whose arguments are not sorted, by their sorted form. */
    final Map<Binding, Set<Binding>> unsorted = new HashMap<>();

    final Set<Binding> to = new LinkedHashSet<>();

    Node(Exchange exchange, @Nullable String alternate) {
        this.exchange = exchange;
        this.alternate = alternate;
        this.matching = Bindings.of(exchange);
    }
}
