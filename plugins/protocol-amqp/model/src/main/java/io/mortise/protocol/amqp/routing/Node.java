// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Set;

/** An exchange among others: the bindings from it and to it. */
final class Node {
    final Exchange exchange;
    final Bindings matching;

    /** Where messages go that it has no destination for, or null. */
    @Nullable String alternate;

    final Set<Binding> from = new LinkedHashSet<>();

    /** The subset of {@link #from} that leads to exchanges. */
    final Set<Binding> toExchanges = new LinkedHashSet<>(0);

    final Set<Binding> to = new LinkedHashSet<>();

    Node(Exchange exchange, @Nullable String alternate) {
        this.exchange = exchange;
        this.alternate = alternate;
        this.matching = Bindings.of(exchange);
    }
}
