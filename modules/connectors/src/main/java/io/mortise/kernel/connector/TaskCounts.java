// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Counts a task's records for its status and for the broker's metrics. Thread-safe. */
public final class TaskCounts {
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final Counter allCarried;
    private final Counter allRejected;
    private final Counter overtaken;
    private final Metrics metrics;
    private final List<String> labels;
    private final Map<String, ProcessorCounter> counters = new ConcurrentHashMap<>();

    private record ProcessorCounter(AtomicLong value, Counter metric) {}

    /**
     * Registers the counters of a task.
     *
     * @param labels the task's metric labels as alternating names and values
     */
    TaskCounts(Metrics metrics, String... labels) {
        this.metrics = metrics;
        this.labels = List.of(labels);
        allCarried =
                metrics.counter(
                        "mortise_connector_records_total",
                        "Records written to the external system or to topics",
                        labels);
        allRejected =
                metrics.counter(
                        "mortise_connector_rejected_records_total",
                        "Records that were rejected and skipped",
                        labels);
        overtaken =
                metrics.counter(
                        "mortise_connector_overtaken_offsets_total",
                        "Offsets that were deleted or damaged before a connector had read them",
                        labels);
    }

    /** Registers a counter of a processor, unless it exists. */
    void register(String counter) {
        counters.computeIfAbsent(
                counter,
                name ->
                        new ProcessorCounter(
                                new AtomicLong(),
                                metrics.counter(
                                        "mortise_connector_events_total",
                                        "Events that a processor counts, such as late records",
                                        Stream.concat(labels.stream(), Stream.of("event", name))
                                                .toArray(String[]::new))));
    }

    /** Adds to a registered counter. */
    void add(String counter, long events) {
        ProcessorCounter registered = Objects.requireNonNull(counters.get(counter));
        registered.metric().add(events);
        registered.value().addAndGet(events);
    }

    /** Returns the values of the registered counters. */
    Map<String, Long> counters() {
        Map<String, Long> values = new HashMap<>();
        counters.forEach((name, counter) -> values.put(name, counter.value().get()));
        return values;
    }

    /** Counts offsets that were deleted or damaged before the task had read them. */
    void overtaken(long offsets) {
        overtaken.add(offsets);
    }

    /** Counts records that were written to the external system or, by a source, to topics. */
    public void written(long records) {
        written.addAndGet(records);
        allCarried.add(records);
    }

    /** Counts records that were rejected and skipped. */
    void rejected(long records) {
        rejected.addAndGet(records);
        allRejected.add(records);
    }

    /** Returns the number of records written since the task started. */
    long written() {
        return written.get();
    }

    /** Returns the number of records rejected since the task started. */
    long rejected() {
        return rejected.get();
    }
}
