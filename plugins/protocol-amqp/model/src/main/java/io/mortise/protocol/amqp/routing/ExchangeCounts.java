// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import java.util.concurrent.atomic.LongAdder;

/** Counts the messages that clients publish to one exchange. Thread-safe. */
public final class ExchangeCounts {
    private final LongAdder published = new LongAdder();
    private final LongAdder routed = new LongAdder();

    ExchangeCounts() {}

    /** Counts one message that was routed to the given number of queues. */
    public void count(int queues) {
        published.increment();
        routed.add(queues);
    }

    public long published() {
        return published.sum();
    }

    /** Returns the number of routed messages, each counted once for every queue that it reached. */
    public long routed() {
        return routed.sum();
    }
}
