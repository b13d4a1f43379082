// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.count;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.queue.DeathReason;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;

/** The metrics shared by all queues. Thread-safe. */
public final class QueueCounters implements AutoCloseable {
    /** Messages delivered to consumers. */
    public final Counter delivered;

    /** Messages that consumers returned unacknowledged. */
    public final Counter returned;

    /** Delivered messages that may have been delivered before. */
    public final Counter redelivered;

    /** Messages that were deleted from their topics before they were delivered. */
    public final Counter overtaken;

    /** Messages that a queue dropped because its only user may not read them. */
    public final Counter denied;

    /** See {@code QueueRegistry.recoveryBytes}. */
    public final LongAdder recoveryBytes = new LongAdder();

    private final Map<DeathReason, Counter> dead = new EnumMap<>(DeathReason.class);
    private final Map<DeathReason, Counter> dropped = new EnumMap<>(DeathReason.class);
    private final LongAdder readyNow = new LongAdder();
    private final LongAdder delayedNow = new LongAdder();
    private final LongAdder deadNow = new LongAdder();
    private final LongAdder inFlightNow = new LongAdder();
    private final List<Registration> gauges;

    /**
     * Registers the queue metrics.
     *
     * @param oldestSeconds supplies the age of the oldest ready message
     */
    public QueueCounters(Metrics metrics, DoubleSupplier oldestSeconds) {
        delivered =
                metrics.counter(
                        "mortise_queue_delivered_messages_total",
                        "Messages delivered to consumers");
        returned =
                metrics.counter(
                        "mortise_queue_returned_messages_total",
                        "Messages that consumers returned unacknowledged");
        redelivered =
                metrics.counter(
                        "mortise_queue_redelivered_messages_total",
                        "Delivered messages that may have been delivered before");
        for (DeathReason reason : DeathReason.values()) {
            dead.put(
                    reason,
                    metrics.counter(
                            "mortise_queue_dead_messages_total",
                            "Messages that left their queue without being acknowledged",
                            "reason",
                            reason.name().toLowerCase(Locale.ROOT)));
            dropped.put(
                    reason,
                    metrics.counter(
                            "mortise_queue_dropped_messages_total",
                            "Dead messages that were discarded, because their queue has no dead"
                                    + " letter target",
                            "reason",
                            reason.name().toLowerCase(Locale.ROOT)));
        }
        overtaken =
                metrics.counter(
                        "mortise_queue_overtaken_messages_total",
                        "Messages deleted from their topics before they were delivered");
        denied =
                metrics.counter(
                        "mortise_queue_denied_messages_total",
                        "Messages that an exclusive queue dropped because its user may not read"
                                + " them");
        gauges =
                List.of(
                        metrics.gauge(
                                "mortise_queue_ready_messages",
                                "Messages that wait for a consumer",
                                readyNow::sum),
                        metrics.gauge(
                                "mortise_queue_in_flight_messages",
                                "Delivered messages that are not settled yet",
                                inFlightNow::sum),
                        metrics.gauge(
                                "mortise_queue_delayed_messages",
                                "Messages that are not due yet",
                                delayedNow::sum),
                        metrics.gauge(
                                "mortise_queue_kept_dead_messages",
                                "Dead letters that are kept and not processed yet",
                                deadNow::sum),
                        metrics.gauge(
                                "mortise_queue_oldest_message_seconds",
                                "Age of the oldest ready message, updated every few seconds",
                                oldestSeconds));
    }

    /** Counts a message that left its queue unacknowledged. */
    public void died(DeathReason reason) {
        dead.get(reason).add(1);
    }

    /** Counts a message that has {@linkplain #died died} and is not kept as a dead letter. */
    public void dropped(DeathReason reason) {
        dropped.get(reason).add(1);
    }

    void delayed(long more) {
        delayedNow.add(more);
    }

    void dead(long more) {
        deadNow.add(more);
    }

    void ready(long more) {
        readyNow.add(more);
    }

    void inFlight(long more) {
        inFlightNow.add(more);
    }

    @Override
    public void close() {
        gauges.forEach(Registration::close);
    }
}
