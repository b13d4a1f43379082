// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import java.util.List;
import java.util.Set;

/**
 * Where a message goes.
 *
 * @param queues names of all, each once
 * @param byFilter those of them whose own binding to the message's exchange is a filter of
 *     addresses: one append reaches them together, every other needs its own
 * @param delayed those of them that hold the message back for as long as it says
 * @param remembering exchanges that keep it for queues which are bound later
 */
public record Route(
        Set<String> queues, Set<String> byFilter, Set<String> delayed, List<String> remembering) {
    /** To no queue. */
    public static final Route NOWHERE = new Route(Set.of(), Set.of(), Set.of(), List.of());
}
