// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.protocol.ProtocolExchanges.BindingInfo;
import io.mortise.spi.protocol.ProtocolExchanges.ExchangeInfo;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.ExchangeObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the exchanges that disappear with an object. */
final class RemovedExchanges {
    private RemovedExchanges() {}

    /**
     * Returns the object if it is an exchange, and the auto-delete exchanges that lose their last
     * binding, directly or through each other. The API deletes only objects that last, so the
     * source of a binding that it deletes is never such an exchange.
     */
    static Set<String> by(TopologyObject object, TenantId tenant, RunningProtocols protocols) {
        Set<String> removed = new HashSet<>();
        String queue = object instanceof QueueObject it ? it.name() : null;
        for (ProtocolExchanges owner : protocols.with(ProtocolExchanges.class).values()) {
            Set<String> automatic = new HashSet<>();
            for (ExchangeInfo each : owner.exchanges(tenant).toList()) {
                if (each.autoDelete()) {
                    automatic.add(each.name());
                } else if (each.durable()
                        && object instanceof ExchangeObject it
                        && it.name().equals(each.name())) {
                    removed.add(each.name());
                }
            }
            if (!automatic.isEmpty()) {
                List<BindingInfo> bindings =
                        owner.bindings(tenant)
                                .filter(it -> automatic.contains(it.source()))
                                .toList();
                addUnbound(
                        new ArrayList<>(bindings),
                        it -> it.toQueue() && it.destination().equals(queue),
                        removed);
            }
        }
        return removed;
    }

    private static void addUnbound(
            List<BindingInfo> bindings, Predicate<BindingInfo> deleted, Set<String> removed) {
        Set<String> unbound;
        do {
            unbound = sources(bindings);
            bindings.removeIf(
                    deleted.or(it -> !it.toQueue() && removed.contains(it.destination())));
            unbound.removeAll(sources(bindings));
        } while (removed.addAll(unbound));
    }

    private static Set<String> sources(List<BindingInfo> bindings) {
        return bindings.stream()
                .map(BindingInfo::source)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
