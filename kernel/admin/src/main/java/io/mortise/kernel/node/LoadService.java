// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;

import java.util.function.Supplier;
import java.util.stream.Stream;

/** The service that measures the load of the active node. It is activated before the others. */
public interface LoadService extends NodeService {
    Rates ratesOf(Topic topic);

    /** Counts a batch of messages that a connector has written. */
    void countWrites(String connector, TopicId topic, long messages);

    /** Adds a source to the list of what needs attention. It is called every few seconds. */
    void watch(Supplier<Stream<Finding>> source);
}
