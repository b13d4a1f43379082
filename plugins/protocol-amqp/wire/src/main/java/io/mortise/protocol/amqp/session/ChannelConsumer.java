// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueListener;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** One consumer of a channel. On the connection's loop. */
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
     * @param tag of the client, or made for it; empty for the one behind basic.get
     * @param ended told once, when it gets nothing more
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

    /** Whether the client acknowledges. */
    public boolean settles() {
        return terms.settles();
    }

    /** What it asked for. */
    public ConsumerTerms terms() {
        return terms;
    }

    /** What goes through it. */
    public ConsumerFlow flow() {
        return flow;
    }

    /** Whether it is the one behind basic.get. */
    boolean isTaker() {
        return tag.isEmpty();
    }

    /**
     * How many messages its queue gives it at most.
     *
     * @param window of its channel; 0: none. More would come back from there again and again
     */
    public int prefetch(int window) {
        if (isTaker()) {
            return 0;
        }
        boolean limited = terms.settles() && terms.prefetch() > 0;
        int own = limited ? terms.prefetch() : ConsumerSpec.UNLIMITED;
        return terms.settles() && window > 0 ? Math.min(window, own) : own;
    }

    /** The queue gave it its end; {@code told} is ours. */
    public void attach(QueueConsumer attached, QueueListener told) {
        consumer = attached;
        listener = told;
    }

    /** What hears from the queue. */
    public QueueListener listener() {
        return Objects.requireNonNull(listener);
    }

    /** The queue's end. */
    public QueueConsumer consumer() {
        return Objects.requireNonNull(consumer);
    }

    /** It gets nothing more. */
    void end() {
        Runnable told = ended;
        ended = null;
        if (told != null) {
            told.run();
        }
    }

    /**
     * It had no room for a message: the queue waits to be told.
     *
     * @return false if it did already
     */
    boolean refused() {
        boolean first = !waiting;
        waiting = true;
        return first;
    }

    /** There may be room now. */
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

    /** A message was delivered that is to be settled, or one was. */
    void count(int change) {
        unsettled += change;
    }

    /** How many deliveries the client has not settled. */
    public int unsettled() {
        return unsettled;
    }

    /** Whether the client has settled all that it got. */
    boolean isSettled() {
        return unsettled == 0;
    }

    /** Notes an acknowledgement of many, and says whether it is the first of them. */
    boolean gather(long queueTag) {
        flow.acknowledge();
        boolean first = settledUpTo < 0;
        settledUpTo = queueTag;
        return first;
    }

    /** Acknowledges what was gathered. */
    void acknowledgeGathered() {
        consumer().acknowledgeUpTo(settledUpTo);
        settledUpTo = -1;
    }
}
