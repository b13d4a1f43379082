// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolContext;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks dead letters against the authors of their routes. If a route's exchange and key come from
 * a queue's arguments and from a policy, both authors need the rights. Not thread-safe.
 */
final class RouteCheck {
    private static final int MAX_CACHED_AUTHORS = 1_024;

    private final ProtocolContext context;
    private final VirtualHost host;
    private final Map<RouteAuthor, DeadLetterRights> rights = new HashMap<>();

    RouteCheck(ProtocolContext context, VirtualHost host) {
        this.context = context;
        this.host = host;
    }

    /** Returns a number that changes whenever the rights of an author may have changed. */
    long version() {
        return context.broker().security().version();
    }

    /** Returns why a letter must not be published, or null if it may. */
    @Nullable String refusal(RoutedLetter routed, Targets targets) {
        Policy policy = routed.target().policy();
        if (host.table().hasTaps() && (targets.chosen() || targets.topicOfExchange() != null)) {
            String refusal = refusalOfTaps(routed, policy == null ? null : policy.author());
            if (refusal != null) {
                return refusal;
            }
        }
        if (!routed.target().exchange().equals(Exchange.AMQ_TOPIC) && !targets.copiesOfTopic()) {
            return null;
        }
        String refusal = refusal(routed.queue().author(), routed, targets.chosen());
        if (refusal != null || policy == null) {
            return refusal;
        }
        refusal = refusal(policy.author(), routed, targets.chosen());
        return refusal == null ? null : refusal + " (policy '" + policy.name() + "')";
    }

    /** A letter that enters no topic reaches only queues, whose consumers check its origin. */
    private @Nullable String refusal(
            @Nullable RouteAuthor author, RoutedLetter routed, boolean entersTopic) {
        if (author == null) {
            return null;
        }
        if (rights.size() >= MAX_CACHED_AUTHORS) {
            rights.clear();
        }
        DeadLetterRights ofAuthor =
                rights.computeIfAbsent(
                        author, it -> DeadLetterRights.ofAuthor(context, host.tenant(), it));
        String refusal = entersTopic ? ofAuthor.refusalOfOrigins(routed.origins()) : null;
        return refusal != null
                ? refusal
                : ofAuthor.refusalOfKeys(routed.letter().keys().all(), entersTopic);
    }

    /**
     * The readers of a topic do not check a message's taps, so a tapped message enters one only if
     * the route's authors may read it.
     */
    private @Nullable String refusalOfTaps(RoutedLetter routed, @Nullable RouteAuthor ofPolicy) {
        StoredMessage stored = routed.stored();
        if (stored == null) {
            return null;
        }
        String queue = routed.queue().name();
        List<RouteAuthor> authors =
                Stream.concat(
                                Stream.ofNullable(routed.queue().author()),
                                Stream.ofNullable(ofPolicy))
                        .toList();
        if (authors.isEmpty() && !TapFilter.withoutRights(host, queue).test(stored)) {
            return "a binding taps another queue or exchange, and the route is from a release that"
                    + " did not record its author";
        }
        for (RouteAuthor author : authors) {
            var taps =
                    new TapRights(
                            context.broker().security(),
                            host,
                            author.in(host.tenant()),
                            author.host());
            if (!taps.readableIn(queue).test(stored)) {
                return "user '%s' may not read a queue or exchange that a binding taps"
                        .formatted(author.user());
            }
        }
        return null;
    }
}
