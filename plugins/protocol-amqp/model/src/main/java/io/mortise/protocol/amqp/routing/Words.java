// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import java.util.Arrays;
import java.util.List;

/** Routing keys as topic exchanges see them: words with dots between. */
public final class Words {
    private Words() {}

    /** The words; an empty key has none. */
    public static List<String> of(String routingKey) {
        return routingKey.isEmpty() ? List.of() : Arrays.asList(routingKey.split("\\.", -1));
    }
}
