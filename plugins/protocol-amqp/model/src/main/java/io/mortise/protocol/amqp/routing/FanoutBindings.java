// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The bindings of a fanout exchange, all of which match every message. */
final class FanoutBindings implements Bindings {
    private final Set<Binding> all = new LinkedHashSet<>();

    @Override
    public void add(Binding binding) {
        all.add(binding);
    }

    @Override
    public void remove(Binding binding) {
        all.remove(binding);
    }

    @Override
    public void match(String routingKey, BasicProperties properties, Consumer<Binding> matched) {
        all.forEach(matched);
    }
}
