// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Route;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The part of a route that lies behind delayed exchanges which a message reaches through other
 * exchanges. The relay routes that part when the message is due. The present bindings only decide
 * whether the publish is returned or refused, and which rights it needs.
 *
 * @param exchanges the delayed exchanges
 * @param queues the queues that the present bindings would reach only after the delay
 * @param viaAmqTopic whether the present bindings would lead the message through {@code amq.topic}
 */
record Deferral(List<String> exchanges, Set<String> queues, boolean viaAmqTopic) {
    static final Deferral NONE = new Deferral(List.of(), Set.of(), false);

    /** Returns what lies behind the ends of a route. */
    static Deferral behind(
            Route route, VirtualHost host, RoutingKeys keys, BasicProperties properties) {
        if (route.deferring().isEmpty()) {
            return NONE;
        }
        Set<String> queues = new LinkedHashSet<>();
        boolean viaAmqTopic = false;
        for (String exchange : route.deferring()) {
            Route later = host.route(exchange, keys.all().getFirst(), keys.more(), properties);
            queues.addAll(later.queues());
            viaAmqTopic |= later.viaAmqTopic();
        }
        queues.removeAll(route.queues());
        return new Deferral(route.deferring(), queues, viaAmqTopic);
    }

    boolean isEmpty() {
        return exchanges.isEmpty();
    }

    /** Returns the given queues, followed by those of this deferral. */
    Set<String> addQueuesTo(Set<String> immediate) {
        if (queues.isEmpty()) {
            return immediate;
        }
        Set<String> all = new LinkedHashSet<>(immediate);
        all.addAll(queues);
        return all;
    }
}
