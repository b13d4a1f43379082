// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import java.util.function.Consumer;

/**
 * The options that control how a queue treats its messages and consumers. Derive them from {@link
 * #DEFAULT} with the {@code with} methods.
 *
 * @param deliveryLimit the maximum number of times a message may be returned by consumers, or -1
 *     for no limit. On the next return, it becomes dead with {@link DeathReason#DELIVERY_LIMIT}
 * @param singleActiveConsumer true to deliver all messages to one consumer until it leaves, and
 *     then to the next
 * @param acknowledgeWithinMillis the acknowledgement timeout, after which an unsettled message
 *     returns to the queue, or -1 for no timeout
 * @param messageTtlMillis the time after publication at which a waiting message becomes dead with
 *     {@link DeathReason#EXPIRED}, or -1 for no limit. With 0, a message expires unless a consumer
 *     accepts it immediately. A message also becomes dead when its own expiry passes
 * @param maxMessages the maximum number of ready messages, or -1 for no limit
 * @param maxBytes the maximum total payload size of the ready messages, or -1 for no limit
 * @param overflow the behaviour when {@code maxMessages} or {@code maxBytes} is exceeded
 * @param maxPriority the highest message priority, at most 255, or 0 to deliver in publish order.
 *     Messages are delivered by their {@link io.mortise.spi.record.HeaderNames#PRIORITY}, highest
 *     first. A priority above the maximum counts as the maximum, and a missing priority as {@link
 *     QueueSpec#defaultPriority}
 * @param keepsDead true to keep dead messages for {@link Queue#consumeDead}, false to drop them
 * @param orderedByKey true to deliver the messages with the same partition and record key (usually
 *     the address) in order, to one consumer at a time. While a consumer has an unsettled message
 *     of a key, later messages of that key go to the same consumer or wait, and messages of other
 *     keys overtake them. All messages without a key count as one key. A returned message is
 *     delivered before later messages that are not in flight, and a delayed message takes its
 *     position when it is due. Retention waits for the messages of such a queue. This option cannot
 *     be combined with priorities, and can be changed only for a {@link TopicQueue}
 * @param retryDelay the delay before a returned message is delivered again
 * @param maxInFlight the maximum number of unsettled messages across all consumers, or -1 for no
 *     limit. Further messages wait
 * @param orderHeader if not empty, {@code orderedByKey} treats messages without this header as
 *     having no key, so that they keep the order of their partition
 */
public record QueueOptions(
        int deliveryLimit,
        boolean singleActiveConsumer,
        long acknowledgeWithinMillis,
        long messageTtlMillis,
        long maxMessages,
        long maxBytes,
        Overflow overflow,
        int maxPriority,
        boolean keepsDead,
        boolean orderedByKey,
        RetryDelay retryDelay,
        int maxInFlight,
        String orderHeader) {
    /** The behaviour of a full queue. */
    public enum Overflow {
        /**
         * The oldest message of the highest priority becomes dead with {@link
         * DeathReason#OVERFLOW}.
         */
        DROP_HEAD,
        /**
         * {@link Queue#accepts} returns false, so that protocols which check it refuse their
         * publishers. Other publishers are not affected.
         */
        REFUSE
    }

    /**
     * The delay before a returned message is delivered again. The delay is {@code millis}
     * multiplied by the number of returns, up to {@code mostMillis}. A restart of the broker may
     * end it early.
     *
     * @param released true if the delay applies after {@link QueueConsumer#release} and after an
     *     acknowledgement timeout
     * @param failed true if the delay applies after {@link QueueConsumer#fail} and after the
     *     consumer is closed
     */
    public record RetryDelay(long millis, long mostMillis, boolean released, boolean failed) {
        /** No delay: a returned message can be delivered again immediately. */
        public static final RetryDelay NONE = new RetryDelay(0, 0, false, false);

        public RetryDelay {
            atLeast(0, millis, "the retry delay");
            atLeast(0, mostMillis, "the maximum retry delay");
        }
    }

    /**
     * The default options: a message may be returned twenty times, consumers compete for messages,
     * and there are no other limits.
     */
    public static final QueueOptions DEFAULT =
            new QueueOptions(
                    20,
                    false,
                    -1,
                    -1,
                    -1,
                    -1,
                    Overflow.DROP_HEAD,
                    0,
                    false,
                    false,
                    RetryDelay.NONE,
                    -1,
                    "");

    private static final int MAX_PRIORITIES = 255;

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a value is out of range or two options conflict
     */
    public QueueOptions {
        atLeast(-1, deliveryLimit, "the delivery limit");
        atLeast(-1, acknowledgeWithinMillis, "the acknowledgement timeout");
        atLeast(-1, messageTtlMillis, "the message time to live");
        atLeast(-1, maxMessages, "the maximum number of messages");
        atLeast(-1, maxBytes, "the maximum number of bytes");
        atLeast(-1, maxInFlight, "the maximum number of messages in flight");
        atLeast(0, maxPriority, "the maximum priority");
        if (maxPriority > MAX_PRIORITIES) {
            throw new IllegalArgumentException(
                    "the maximum priority must be at most "
                            + MAX_PRIORITIES
                            + ", not "
                            + maxPriority);
        }
        if (orderedByKey && maxPriority > 0) {
            throw new IllegalArgumentException(
                    "a queue can be ordered by priority or by key, but not both");
        }
    }

    private static void atLeast(long least, long value, String what) {
        if (value < least) {
            throw new IllegalArgumentException(
                    what + " must be at least " + least + ", not " + value);
        }
    }

    /** Returns a copy with the given {@link #deliveryLimit()}. */
    public QueueOptions withDeliveryLimit(int limit) {
        return with(it -> it.deliveryLimit = limit);
    }

    /** Returns a copy with the given {@link #singleActiveConsumer()}. */
    public QueueOptions withSingleActiveConsumer(boolean single) {
        return with(it -> it.singleActiveConsumer = single);
    }

    /** Returns a copy with the given {@link #acknowledgeWithinMillis()}. */
    public QueueOptions withAcknowledgeWithin(long millis) {
        return with(it -> it.acknowledgeWithinMillis = millis);
    }

    /** Returns a copy with the given {@link #messageTtlMillis()}. */
    public QueueOptions withMessageTtl(long millis) {
        return with(it -> it.messageTtlMillis = millis);
    }

    /**
     * Returns a copy with the given {@link #maxMessages()}, {@link #maxBytes()} and {@link
     * #overflow()}.
     */
    public QueueOptions withLimits(long messages, long bytes, Overflow beyond) {
        return with(
                it -> {
                    it.maxMessages = messages;
                    it.maxBytes = bytes;
                    it.overflow = beyond;
                });
    }

    /** Returns a copy with the given {@link #maxPriority()}. */
    public QueueOptions withMaxPriority(int highest) {
        return with(it -> it.maxPriority = highest);
    }

    /** Returns a copy with the given {@link #keepsDead()}. */
    public QueueOptions withKeepsDead(boolean keeps) {
        return with(it -> it.keepsDead = keeps);
    }

    /** Returns a copy with the given {@link #orderedByKey()}. */
    public QueueOptions withOrderedByKey(boolean ordered) {
        return with(it -> it.orderedByKey = ordered);
    }

    /** Returns a copy with the given {@link #orderHeader()}. */
    public QueueOptions withOrderHeader(String name) {
        return with(it -> it.orderHeader = name);
    }

    /** Returns a copy with the given {@link #retryDelay()}. */
    public QueueOptions withRetryDelay(RetryDelay delay) {
        return with(it -> it.retryDelay = delay);
    }

    /** Returns a copy with the given {@link #maxInFlight()}. */
    public QueueOptions withMaxInFlight(int messages) {
        return with(it -> it.maxInFlight = messages);
    }

    private QueueOptions with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done();
    }

    /** A mutable copy of the options, used by the {@code with} methods. */
    private static final class Draft {
        private int deliveryLimit;
        private boolean singleActiveConsumer;
        private long acknowledgeWithinMillis;
        private long messageTtlMillis;
        private long maxMessages;
        private long maxBytes;
        private Overflow overflow;
        private int maxPriority;
        private boolean keepsDead;
        private boolean orderedByKey;
        private RetryDelay retryDelay;
        private int maxInFlight;
        private String orderHeader;

        Draft(QueueOptions from) {
            deliveryLimit = from.deliveryLimit;
            singleActiveConsumer = from.singleActiveConsumer;
            acknowledgeWithinMillis = from.acknowledgeWithinMillis;
            messageTtlMillis = from.messageTtlMillis;
            maxMessages = from.maxMessages;
            maxBytes = from.maxBytes;
            overflow = from.overflow;
            maxPriority = from.maxPriority;
            keepsDead = from.keepsDead;
            orderedByKey = from.orderedByKey;
            retryDelay = from.retryDelay;
            maxInFlight = from.maxInFlight;
            orderHeader = from.orderHeader;
        }

        QueueOptions done() {
            return new QueueOptions(
                    deliveryLimit,
                    singleActiveConsumer,
                    acknowledgeWithinMillis,
                    messageTtlMillis,
                    maxMessages,
                    maxBytes,
                    overflow,
                    maxPriority,
                    keepsDead,
                    orderedByKey,
                    retryDelay,
                    maxInFlight,
                    orderHeader);
        }
    }
}
