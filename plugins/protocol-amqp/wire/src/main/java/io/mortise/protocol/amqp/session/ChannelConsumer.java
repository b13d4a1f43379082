// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueListener;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** One consumer of a channel. Confined to the connection's event loop. */
public final class ChannelConsumer {
    private final String tag;
    private final String queue;
    private final ConsumerTerms terms;
    private final ConsumerFlow flow;
    private @Nullable Runnable ended;
    private @Nullable QueueConsumer consumer;
    private @Nullable QueueListener listener;
    private boolean waiting;
    private long lastDelivery;
    private long settledUpTo = -1;
    private int unsettled;

    /**
     * Creates a consumer.
     *
     * @param tag the client's or a generated consumer tag; empty for the internal consumer of
     *     basic.get
     * @param ended called once, when the consumer stops receiving messages
     */
    public ChannelConsumer(
            String tag, String queue, ConsumerTerms terms, ConsumerFlow flow, Runnable ended) {
        this.tag = tag;
        this.queue = queue;
        this.terms = terms;
        this.flow = flow;
        this.ended = ended;
    }

    public String tag() {
        return tag;
    }

    /** Name of its queue. */
    public String queue() {
        return queue;
    }

    /** Returns true if the client acknowledges deliveries. */
    public boolean settles() {
        return terms.settles();
    }

    /** Returns the options that the client requested. */
    public ConsumerTerms terms() {
        return terms;
    }

    /** Returns the consumer's message counters. */
    public ConsumerFlow flow() {
        return flow;
    }

    /** Returns true if this is the internal consumer of basic.get. */
    boolean isBasicGet() {
        return tag.isEmpty();
    }

    /**
     * Returns the prefetch limit to set on the queue.
     *
     * @param window the channel's prefetch limit, or 0 for none; deliveries above it would be
     *     refused repeatedly
     */
    public int prefetch(int window) {
        if (isBasicGet()) {
            return 0;
        }
        boolean limited = terms.settles() && terms.prefetch() > 0;
        int own = limited ? terms.prefetch() : ConsumerSpec.UNLIMITED;
        return terms.settles() && window > 0 ? Math.min(window, own) : own;
    }

    /** Stores the queue's consumer handle and the listener that receives its deliveries. */
    public void attach(QueueConsumer attached, QueueListener told) {
        consumer = attached;
        listener = told;
    }

    /** Returns the listener that receives the queue's callbacks. */
    public QueueListener listener() {
        return Objects.requireNonNull(listener);
    }

    /** Returns the queue's consumer handle. */
    public QueueConsumer consumer() {
        return Objects.requireNonNull(consumer);
    }

    /** Signals that the consumer receives no more messages. */
    void end() {
        Runnable told = ended;
        ended = null;
        if (told != null) {
            told.run();
        }
    }

    /**
     * Records that a delivery was refused for lack of capacity, so the queue must be resumed.
     *
     * @return false if the consumer was already waiting
     */
    boolean refused() {
        boolean first = !waiting;
        waiting = true;
        return first;
    }

    /** Resumes deliveries if the consumer was waiting for capacity. */
    void resume() {
        if (waiting) {
            waiting = false;
            consumer().resume();
        }
    }

    /** The delivery tag of the last message it got. */
    long lastDelivery() {
        return lastDelivery;
    }

    void delivered(long deliveryTag) {
        lastDelivery = deliveryTag;
    }

    /** Adjusts the number of unsettled deliveries. */
    void count(int change) {
        if (change < 0 || unsettled == 0) {
            flow.progress();
        }
        unsettled += change;
    }

    /** How many deliveries the client has not settled. */
    public int unsettled() {
        return unsettled;
    }

    /** Returns true if the client has settled all deliveries of this consumer. */
    boolean isSettled() {
        return unsettled == 0;
    }

    /** Adds a delivery to a multiple acknowledgement, and returns true if it is the first. */
    boolean gather(long queueTag) {
        flow.acknowledge();
        boolean first = settledUpTo < 0;
        settledUpTo = queueTag;
        return first;
    }

    /** Acknowledges the gathered deliveries. */
    void acknowledgeGathered() {
        consumer().acknowledgeUpTo(settledUpTo);
        settledUpTo = -1;
    }

    ConsumerState describe(int channel, int channelPrefetch) {
        int prefetch = prefetch(channelPrefetch);
        return new ConsumerState(
                channel,
                tag,
                queue,
                terms,
                prefetch == ConsumerSpec.UNLIMITED ? 0 : prefetch,
                isBasicGet() || consumer().active(),
                unsettled,
                isSettled() ? 0 : flow.millisSinceProgress());
    }
}
