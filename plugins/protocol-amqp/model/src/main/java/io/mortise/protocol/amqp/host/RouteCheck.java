// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.mapping.Deaths;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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
        Policy policy = routed.target().policy();
        String ofSource = refusalOfSource(routed, policy, targets);
        if (ofSource != null) {
            return ofSource;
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
        DeadLetterRights ofAuthor = rightsOf(author);
        String refusal = ofAuthor.refusalOfAuthor();
        if (refusal == null && entersTopic) {
            refusal = ofAuthor.refusalOfOrigins(routed.origins());
        }
        return refusal != null
                ? refusal
                : ofAuthor.refusalOfKeys(routed.letter().keys().all(), entersTopic);
    }

    private DeadLetterRights rightsOf(RouteAuthor author) {
        if (rights.size() >= MAX_CACHED_AUTHORS) {
            rights.clear();
        }
        return rights.computeIfAbsent(
                author, it -> DeadLetterRights.ofAuthor(context, host.tenant(), it));
    }

    /** Checks that the route's authors may read the letter, whichever exchange it goes to. */
    private @Nullable String refusalOfSource(
            RoutedLetter routed, @Nullable Policy policy, Targets targets) {
        List<RouteAuthor> authors = new ArrayList<>(2);
        if (routed.queue().author() != null) {
            authors.add(routed.queue().author());
        }
        if (policy != null && policy.author() != null) {
            authors.add(policy.author());
        }
        String queue = routed.queue().name();
        for (RouteAuthor author : authors) {
            String refusal = rightsOf(author).refusalOfSource(queue, routed.letter());
            if (refusal != null) {
                return refusal;
            }
        }
        StoredMessage stored = routed.stored();
        return stored != null
                        && (host.mayHoldTapped()
                                || wasParked(routed.letter())
                                || !routed.letter().tappedQueues().isEmpty())
                        && (targets.chosen()
                                || targets.topics().stream()
                                        .anyMatch(Addresses::isTopicOfExchanges))
                ? refusalOfTaps(queue, stored, authors)
                : null;
    }

    private static boolean wasParked(DeadLetter letter) {
        return Deaths.queues(letter.properties().headers()).stream()
                .anyMatch(ArtemisQueues::isDeadLetterQueue);
    }

    /**
     * The readers of a topic do not check a message's taps or former queues, so a tapped or parked
     * message enters one only if the route's authors may read it.
     */
    private @Nullable String refusalOfTaps(
            String queue, StoredMessage stored, List<RouteAuthor> authors) {
        if (authors.isEmpty() && !TapFilter.withoutRights(host, queue).test(stored)) {
            return "a binding taps another queue or exchange, and the route is from a release that"
                    + " did not record its author";
        }
        for (RouteAuthor author : authors) {
            String deleted = rightsOf(author).refusalOfAuthor();
            if (deleted != null && !TapFilter.withoutRights(host, queue).test(stored)) {
                return deleted;
            }
            var taps =
                    new TapRights(
                            context.broker().security(),
                            host,
                            author.in(host.tenant()),
                            author.host());
            if (!taps.readableIn(queue).test(stored)) {
                return "user '%s' may not read a queue or exchange that the letter was tapped or parked from"
                        .formatted(author.user());
            }
        }
        return null;
    }
}
