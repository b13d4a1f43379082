// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import java.util.Arrays;
import java.util.List;

/** Splits routing keys into dot-separated words, as topic exchanges do. */
public final class Words {
    private Words() {}

    /** Splits a routing key into words. An empty key has none. */
    public static List<String> of(String routingKey) {
        return routingKey.isEmpty() ? List.of() : Arrays.asList(routingKey.split("\\.", -1));
    }
}
