// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The unsettled deliveries of a channel, ordered by delivery tag. Confined to the connection's
 * event loop.
 */
public final class Unsettled {
    private static final int LEAST = 16;

    private long[] tags = new long[LEAST];
    private long[] queueTags = new long[LEAST];
    private @Nullable ChannelConsumer[] consumers = new @Nullable ChannelConsumer[LEAST];
    private int from;
    private int to;
    private int count;

    /** The number of deliveries to consumers, which excludes basic.get. */
    private int pushed;

    /** A callback for each delivery that is settled. */
    @FunctionalInterface
    public interface Settlement {
        /**
         * Settles one delivery.
         *
         * @param queueTag the queue's tag for the delivery
         * @param tag the client's delivery tag
         */
        void settle(ChannelConsumer consumer, long queueTag, long tag);
    }

    /** Returns the number of unsettled deliveries. */
    public int count() {
        return count;
    }

    /** Returns the number of unsettled deliveries to consumers, which excludes basic.get. */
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
        pushed += consumer.isBasicGet() ? 0 : 1;
        consumer.count(1);
    }

    /**
     * Removes and settles one delivery.
     *
     * @return false if the tag is unknown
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
     * Removes and settles every delivery up to a tag, oldest first.
     *
     * @return false if no delivery has exactly that tag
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

    /** Removes and settles all deliveries, oldest first. */
    public void settleAll(Settlement settlement) {
        for (int i = from; i < to; i++) {
            take(i, settlement);
        }
        skipSettled();
    }

    /** Reinserts removed deliveries in tag order. */
    void restore(List<Delivery> deliveries) {
        List<Delivery> all = new ArrayList<>(deliveries);
        settleAll((consumer, queueTag, tag) -> all.add(new Delivery(tag, consumer, queueTag)));
        all.sort(Comparator.comparingLong(Delivery::tag));
        all.forEach(it -> add(it.tag, it.consumer, it.queueTag));
    }

    /** A delivery that was removed for settlement. */
    record Delivery(long tag, ChannelConsumer consumer, long queueTag) {}

    /** Discards the deliveries of a consumer that has ended. */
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
            pushed -= consumer.isBasicGet() ? 0 : 1;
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

    /** Compacts the arrays, and doubles them if they are more than half full. */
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
