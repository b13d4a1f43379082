// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * What a channel delivered and the client has not settled, in the order of its delivery tags. On
 * the connection's loop.
 */
public final class Unsettled {
    private static final int LEAST = 16;

    private long[] tags = new long[LEAST];
    private long[] queueTags = new long[LEAST];
    private @Nullable ChannelConsumer[] consumers = new @Nullable ChannelConsumer[LEAST];
    private int from;
    private int to;
    private int count;

    /** Without those that the client asked for one by one. */
    private int pushed;

    /** Is shown deliveries that are settled. */
    @FunctionalInterface
    public interface Settlement {
        /**
         * @param queueTag names the delivery to the queue's consumer
         * @param tag names it to the client
         */
        void settle(ChannelConsumer consumer, long queueTag, long tag);
    }

    /** How many there are. */
    public int count() {
        return count;
    }

    /** How many of them came to consumers, not by basic.get. */
    int pushed() {
        return pushed;
    }

    /** Adds a delivery, whose tag is above all others. */
    void add(long tag, ChannelConsumer consumer, long queueTag) {
        if (to == tags.length) {
            makeRoom();
        }
        tags[to] = tag;
        queueTags[to] = queueTag;
        consumers[to] = consumer;
        to++;
        count++;
        pushed += consumer.isTaker() ? 0 : 1;
        consumer.count(1);
    }

    /**
     * Takes one delivery out.
     *
     * @return false if there is none of that tag
     */
    public boolean settle(long tag, Settlement settlement) {
        int index = find(tag);
        if (index < 0) {
            return false;
        }
        take(index, settlement);
        skipSettled();
        return true;
    }

    /**
     * Takes out every delivery up to that tag, oldest first.
     *
     * @return false if there is none of exactly that tag
     */
    public boolean settleUpTo(long tag, Settlement settlement) {
        int last = find(tag);
        if (last < 0) {
            return false;
        }
        for (int i = from; i <= last; i++) {
            take(i, settlement);
        }
        skipSettled();
        return true;
    }

    /** Takes out all, oldest first. */
    public void settleAll(Settlement settlement) {
        for (int i = from; i < to; i++) {
            take(i, settlement);
        }
        skipSettled();
    }

    /** Puts back deliveries that were taken out, which may be anywhere in the order. */
    void restore(List<Delivery> deliveries) {
        List<Delivery> all = new ArrayList<>(deliveries);
        settleAll((consumer, queueTag, tag) -> all.add(new Delivery(tag, consumer, queueTag)));
        all.sort(Comparator.comparingLong(Delivery::tag));
        all.forEach(it -> add(it.tag, it.consumer, it.queueTag));
    }

    /** A delivery that was taken out. */
    record Delivery(long tag, ChannelConsumer consumer, long queueTag) {}

    /** Forgets what came through a consumer that is gone. */
    public void forget(ChannelConsumer consumer) {
        for (int i = from; i < to; i++) {
            if (consumers[i] == consumer) {
                take(i, (_, _, _) -> {});
            }
        }
        skipSettled();
    }

    private int find(long tag) {
        int index = Arrays.binarySearch(tags, from, to, tag);
        return index >= 0 && consumers[index] != null ? index : -1;
    }

    private void take(int index, Settlement settlement) {
        ChannelConsumer consumer = consumers[index];
        if (consumer != null) {
            consumers[index] = null;
            count--;
            pushed -= consumer.isTaker() ? 0 : 1;
            consumer.count(-1);
            settlement.settle(consumer, queueTags[index], tags[index]);
        }
    }

    private void skipSettled() {
        while (from < to && consumers[from] == null) {
            from++;
        }
        if (from == to) {
            from = 0;
            to = 0;
        }
    }

    /** Closes the gaps that settled ones left, and grows if there were few. */
    private void makeRoom() {
        int length = count > tags.length / 2 ? tags.length * 2 : tags.length;
        long[] newTags = new long[length];
        long[] newQueueTags = new long[length];
        @Nullable ChannelConsumer[] newConsumers = new @Nullable ChannelConsumer[length];
        int at = 0;
        for (int i = from; i < to; i++) {
            if (consumers[i] != null) {
                newTags[at] = tags[i];
                newQueueTags[at] = queueTags[i];
                newConsumers[at++] = consumers[i];
            }
        }
        tags = newTags;
        queueTags = newQueueTags;
        consumers = newConsumers;
        from = 0;
        to = at;
    }
}
