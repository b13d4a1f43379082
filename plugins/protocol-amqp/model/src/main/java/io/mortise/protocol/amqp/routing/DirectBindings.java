// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The bindings of a direct exchange, which match if the routing key equals the binding key. */
final class DirectBindings implements Bindings {
    private final Map<String, Set<Binding>> byKey = new HashMap<>();

    @Override
    public void add(Binding binding) {
        byKey.computeIfAbsent(binding.routingKey(), _ -> new LinkedHashSet<>(4)).add(binding);
    }

    @Override
    public void remove(Binding binding) {
        byKey.computeIfPresent(
                binding.routingKey(),
                (_, bindings) -> bindings.remove(binding) && bindings.isEmpty() ? null : bindings);
    }

    @Override
    public void match(String routingKey, BasicProperties properties, Consumer<Binding> matched) {
        byKey.getOrDefault(routingKey, Set.of()).forEach(matched);
    }
}
