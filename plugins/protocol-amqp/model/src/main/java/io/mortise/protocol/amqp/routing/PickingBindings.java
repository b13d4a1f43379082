// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The bindings of an exchange that routes each message to exactly one destination. They are sorted
 * by destination, so the choice does not depend on the order of binding.
 */
final class PickingBindings implements Bindings {
    private static final Comparator<Binding> ORDER =
            Comparator.comparing(Binding::toQueue)
                    .thenComparing(Binding::destination)
                    .thenComparing(Binding::routingKey);

    private final List<Binding> all = new ArrayList<>();
    private final Choice choice;

    /** A strategy that selects one binding. Thread-safe. */
    interface Choice {
        /**
         * Selects the binding for a message.
         *
         * @param all the bindings, at least one
         */
        Binding of(List<Binding> all, String routingKey, BasicProperties properties);
    }

    PickingBindings(Choice choice) {
        this.choice = choice;
    }

    @Override
    public void add(Binding binding) {
        all.add(binding);
        all.sort(ORDER);
    }

    @Override
    public void remove(Binding binding) {
        all.remove(binding);
    }

    @Override
    public void match(String routingKey, BasicProperties properties, Consumer<Binding> matched) {
        if (!all.isEmpty()) {
            matched.accept(choice.of(all, routingKey, properties));
        }
    }
}
