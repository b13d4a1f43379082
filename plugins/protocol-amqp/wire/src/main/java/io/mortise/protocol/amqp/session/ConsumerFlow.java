// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Counts the deliveries and acknowledgements of one consumer, and adds them to the counters of its
 * channel, its queue and the plugin at the end of an event loop iteration. Confined to the
 * connection's event loop.
 */
public final class ConsumerFlow {
    private final ChannelFlow channel;
    private final QueueType type;
    private final Supplier<Flow> ofQueue;
    private final Step delivery;
    private final Consumer<Traffic> passOn = this::passOn;
    private int delivered;
    private int redelivered;
    private int acknowledged;
    private boolean progressed;
    private long progressNanos;

    /**
     * Creates the counters of one consumer.
     *
     * @param ofQueue supplies the queue's counters when there is something to add
     * @param delivery the step as which each delivery is counted
     */
    public ConsumerFlow(
            ChannelFlow channel, QueueType type, Supplier<Flow> ofQueue, Step delivery) {
        this.channel = channel;
        this.type = type;
        this.ofQueue = ofQueue;
        this.delivery = delivery;
    }

    /** Counts a delivery. */
    public void deliver(boolean again) {
        passOnLater();
        delivered++;
        redelivered += again ? 1 : 0;
    }

    /** Counts an acknowledgement. */
    public void acknowledge() {
        passOnLater();
        acknowledged++;
    }

    /**
     * Restarts {@link #millisSinceProgress}. The clock is read once per iteration, not per message.
     */
    public void progress() {
        passOnLater();
        progressed = true;
    }

    /** Returns the time since the last {@link #progress}. */
    public long millisSinceProgress() {
        return progressed ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNanos() - progressNanos);
    }

    private long nowNanos() {
        return channel.loop().clock().nanoTime();
    }

    private void passOnLater() {
        if ((delivered | acknowledged) == 0 && !progressed) {
            channel.loop().passOnLater(passOn);
        }
    }

    private void passOn(Traffic traffic) {
        add(traffic, delivery, delivered);
        add(traffic, Step.REDELIVERED, redelivered);
        add(traffic, Step.ACKNOWLEDGED, acknowledged);
        delivered = 0;
        redelivered = 0;
        acknowledged = 0;
        if (progressed) {
            progressed = false;
            progressNanos = nowNanos();
        }
    }

    /** Counts a basic.get that found the queue empty. */
    public void findEmpty() {
        add(channel.loop().traffic(), Step.FOUND_EMPTY, 1);
    }

    private void add(Traffic traffic, Step step, int messages) {
        if (messages > 0) {
            channel.add(step, messages);
            ofQueue.get().add(step, messages);
            traffic.from(type).add(step, messages);
        }
    }
}
