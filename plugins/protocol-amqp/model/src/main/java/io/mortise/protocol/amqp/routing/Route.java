// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The result of routing a message.
 *
 * @param queues the names of all target queues
 * @param byFilter the target queues whose direct binding to the message's exchange is an address
 *     filter; one append reaches all of these, while every other queue needs its own
 * @param byPattern the target queues that such an append reaches through a {@linkplain
 *     Binding#isPattern pattern}
 * @param behind the exchanges behind the first one in which several queues have a matching filter
 * @param delayed the target queues that hold the message back for its delay
 * @param deferring the delayed exchanges at which the route ends until the message is due
 * @param remembering the exchanges that keep the message for queues that are bound later
 * @param viaAmqTopic whether the message passed {@code amq.topic}, where its keys name topics
 */
public record Route(
        Set<String> queues,
        Set<String> byFilter,
        Set<String> byPattern,
        List<Shared> behind,
        Set<String> delayed,
        List<String> deferring,
        List<History> remembering,
        boolean viaAmqTopic) {
    /** The route of a message that reaches no queue. */
    public static final Route NOWHERE =
            new Route(
                    Set.of(), Set.of(), Set.of(), List.of(), Set.of(), List.of(), List.of(), false);

    /** An exchange, and all queues that one append to its address reaches. */
    public record Shared(Exchange exchange, Set<String> queues) {}

    /**
     * An exchange that keeps the message.
     *
     * @param delayed whether the message reaches it through a delayed exchange
     */
    public record History(String exchange, boolean delayed) {}

    /** Returns a copy of this route that does not reach a queue. */
    public Route without(String queue) {
        return new Route(
                without(queues, queue),
                without(byFilter, queue),
                without(byPattern, queue),
                behind,
                without(delayed, queue),
                deferring,
                remembering,
                viaAmqTopic);
    }

    private static Set<String> without(Set<String> names, String name) {
        Set<String> rest = new LinkedHashSet<>(names);
        rest.remove(name);
        return rest;
    }
}
