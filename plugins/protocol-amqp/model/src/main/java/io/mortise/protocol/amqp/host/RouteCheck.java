// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolContext;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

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
        if (!routed.target().exchange().equals(Exchange.AMQ_TOPIC) && !targets.copiesOfTopic()) {
            return null;
        }
        String refusal = refusal(routed.queue().author(), routed, targets.chosen());
        Policy policy = routed.target().policy();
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
        if (entersTopic && !mayReadTaps(author, routed)) {
            return "user '%s' may not read a queue or exchange that a binding taps"
                    .formatted(author.user());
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

    private boolean mayReadTaps(RouteAuthor author, RoutedLetter routed) {
        StoredMessage stored = routed.stored();
        return stored == null
                || !host.table().hasTaps()
                || new TapRights(
                                context.broker().security(),
                                host,
                                author.in(host.tenant()),
                                author.host())
                        .readableIn(routed.queue().name())
                        .test(stored);
    }
}
