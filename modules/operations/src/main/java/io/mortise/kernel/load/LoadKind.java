// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.plugin.Metrics;

import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.ToLongFunction;

/** The kinds of resources that have rates, with their series for Prometheus. */
enum LoadKind {
    TOPIC("topic", true),
    QUEUE("queue", false),
    CONSUMER_GROUP("group", false),
    CLIENT("client", true);

    private final String label;
    private final boolean countsBytes;

    LoadKind(String label, boolean countsBytes) {
        this.label = label;
        this.countsBytes = countsBytes;
    }

    /**
     * Returns true if the size of such a resource is a backlog, which deserves a history by itself.
     */
    boolean hasBacklog() {
        return this == QUEUE || this == CONSUMER_GROUP;
    }

    /**
     * Returns the number of samples before the first series, so that short connections get none.
     */
    int samplesBeforeSeries() {
        return this == CLIENT ? 12 : 0;
    }

    /** Registers the series of one resource, and returns the function that adds to its counters. */
    Consumer<Volume> register(Metrics metrics, String tenant, String name, DoubleSupplier size) {
        String[] labels = {"tenant", tenant, label, name};
        if (this == TOPIC) {
            metrics.gauge("mortise_topic_stored_bytes", "Size of a topic", size, labels);
        } else if (this == QUEUE) {
            metrics.gauge(
                    "mortise_queue_backlog_messages",
                    "Ready, delayed and unacknowledged messages of a queue",
                    size,
                    labels);
        }
        Consumer<Volume> messages =
                counter(metrics, "in", "messages", labels, Volume::messagesIn)
                        .andThen(counter(metrics, "out", "messages", labels, Volume::messagesOut));
        return countsBytes
                ? messages.andThen(counter(metrics, "in", "bytes", labels, Volume::bytesIn))
                        .andThen(counter(metrics, "out", "bytes", labels, Volume::bytesOut))
                : messages;
    }

    private Consumer<Volume> counter(
            Metrics metrics,
            String direction,
            String unit,
            String[] labels,
            ToLongFunction<Volume> figure) {
        var counter =
                metrics.counter(
                        "mortise_%s_%s_%s_total"
                                .formatted(name().toLowerCase(Locale.ROOT), direction, unit),
                        "The %sbound %s of a %s".formatted(direction, unit, label),
                        labels);
        return volume -> counter.add(figure.applyAsLong(volume));
    }
}
