// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.traffic.Rates;
import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.TopicId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The rates at which connectors write to topics. Any thread may count and read, and one thread
 * takes the samples.
 */
public final class WriterRates {
    /** A connector, and the messages that it writes to one topic per second. */
    public record Writer(String name, double rate) {}

    private record Writing(String connector, TopicId topic) {}

    private final Map<Writing, Long> counts = new ConcurrentHashMap<>();
    private volatile Map<TopicId, List<Writer>> writers = Map.of();

    WriterRates() {}

    /** Counts a batch of messages. */
    public void add(String connector, TopicId topic, long messages) {
        counts.merge(new Writing(connector, topic), messages, Long::sum);
    }

    /** Returns the writers of a topic in the last interval, the busiest first. */
    public List<Writer> of(TopicId topic) {
        return writers.getOrDefault(topic, List.of());
    }

    /** Ends an interval of the given length. */
    void update(double seconds) {
        Map<TopicId, List<Writer>> next = new HashMap<>();
        for (Writing writing : Set.copyOf(counts.keySet())) {
            long messages = requireNonNull(counts.remove(writing));
            next.computeIfAbsent(writing.topic(), _ -> new ArrayList<>())
                    .add(
                            new Writer(
                                    writing.connector(),
                                    Rates.of(new Volume(messages, 0, 0, 0), seconds).messagesIn()));
        }
        next.values().forEach(it -> it.sort(Comparator.comparingDouble(Writer::rate).reversed()));
        writers = next;
    }
}
