// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.queue.QueueCounts;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** The metrics of the {@linkplain RelayQueue relays} of all virtual hosts. Thread-safe. */
final class RelayMetrics implements Registration {
    private final Map<RelayQueue, Sample> samples = new ConcurrentHashMap<>();
    private final Metrics.Counter refusals;
    private final List<Registration> gauges;

    private record Sample(long backlog, long held) {}

    RelayMetrics(Metrics metrics) {
        this.refusals =
                metrics.counter(
                        "mortise_amqp_relay_refusals_total",
                        "Refused attempts to copy a relayed message to a queue or stream");
        this.gauges =
                List.of(
                        metrics.gauge(
                                "mortise_amqp_relay_backlog_messages",
                                "Acknowledged messages that the relay has not yet routed",
                                () -> sum(Sample::backlog)),
                        metrics.gauge(
                                "mortise_amqp_relay_held_messages",
                                "Relayed messages that wait for a queue or stream to accept them",
                                () -> sum(Sample::held)));
    }

    private long sum(ToLongFunction<Sample> count) {
        return samples.values().stream().mapToLong(count).sum();
    }

    void refused() {
        refusals.add(1);
    }

    void sampled(RelayQueue relay, QueueCounts counts, long held) {
        samples.put(
                relay, new Sample(Math.max(0, counts.ready() + counts.inFlight() - held), held));
    }

    void forget(RelayQueue relay) {
        samples.remove(relay);
    }

    @Override
    public void close() {
        gauges.forEach(Registration::close);
    }
}
