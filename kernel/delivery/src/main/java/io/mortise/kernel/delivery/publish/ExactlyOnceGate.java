// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.spi.broker.Topic;

import java.util.function.LongConsumer;

/** Delays an exactly-once publish until the state that must precede its append is durable. */
public interface ExactlyOnceGate {
    /**
     * Runs {@code then} on the event loop of {@code turn} once the required state is durable, or
     * immediately if it already is. Callbacks for one partition run in the order of the calls.
     *
     * @param then receives the generation that this publish belongs to
     */
    void before(LoopTurn turn, Topic topic, int partition, LongConsumer then);
}
