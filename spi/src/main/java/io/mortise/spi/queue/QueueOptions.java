// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import java.util.function.Consumer;

/**
 * How a queue treats its messages and consumers. Made from {@link #DEFAULT} by its {@code with}
 * methods: the constructor grows with the options.
 *
 * @param deliveryLimit how often a message may come back from a consumer; one that would once more
 *     is dead ({@link DeathReason#DELIVERY_LIMIT}). -1: always
 * @param singleActiveConsumer whether one consumer gets everything until it is gone, then the next
 * @param acknowledgeWithinMillis a message that a consumer has for longer comes back. -1: never
 * @param messageTtlMillis a message that waits for longer, counted from when it was published, is
 *     dead ({@link DeathReason#EXPIRED}), as is one past its own expiry. 0: unless a consumer takes
 *     it at once. -1: never
 * @param maxMessages as many may be ready; beyond, {@code overflow} decides. -1: any number
 * @param maxBytes the same for the bytes of their payloads. -1: any number
 * @param overflow what happens beyond {@code maxMessages} and {@code maxBytes}
 * @param maxPriority messages are delivered by their priority ({@link
 *     io.mortise.spi.record.HeaderNames#PRIORITY}), the highest first; those above this one count
 *     as this one, those without as 0. 0: in the order of publishing. At most 255
 * @param keepsDead whether dead messages are kept for {@link Queue#consumeDead}, else they are
 *     dropped
 * @param orderedByKey whether messages of one record key (most often the address) and partition go
 *     to one consumer at a time, in their order: while it has one that is not settled, later ones
 *     go to it or wait, and others pass them. Those without a key are of one key. A message that
 *     comes back goes before later ones that nobody has; a delayed one takes its place when it is
 *     due. Not with priorities, and changed only for a {@link TopicQueue}. Retention waits for what
 *     such a queue has
 * @param retryDelay how long a message waits that a consumer gave back
 * @param maxInFlight as many messages may be with consumers, all together; the others wait. -1: any
 *     number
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
    /** What a full queue does. */
    public enum Overflow {
        /** The oldest message is dead ({@link DeathReason#OVERFLOW}). */
        DROP_HEAD,
        /** Publishers who ask {@link Queue#accepts} are to be refused; others are not held up. */
        REFUSE
    }

    /**
     * How long a message waits that a consumer gave back: {@code millis} for each time that it came
     * back, at most {@code mostMillis}. A start of the broker may end it early.
     *
     * @param released whether so behind {@link QueueConsumer#release}, and if it was not settled in
     *     time
     * @param failed whether so behind {@link QueueConsumer#fail}, and if its consumer is closed
     */
    public record RetryDelay(long millis, long mostMillis, boolean released, boolean failed) {
        /** It may be delivered again at once. */
        public static final RetryDelay NONE = new RetryDelay(0, 0, false, false);

        public RetryDelay {
            atLeast(0, millis, "a delay");
            atLeast(0, mostMillis, "a longest delay");
        }
    }

    /** A message may come back twenty times; consumers compete; nothing else is limited. */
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
                    RetryDelay.NONE);

    private static final int MOST_PRIORITIES = 255;

    /**
     * @throws IllegalArgumentException naming the fault
     */
    public QueueOptions {
        atLeast(-1, deliveryLimit, "a delivery limit");
        atLeast(-1, acknowledgeWithinMillis, "a time to acknowledge within");
        atLeast(-1, messageTtlMillis, "a time to live");
        atLeast(-1, maxMessages, "a number of messages");
        atLeast(-1, maxBytes, "a number of bytes");
        atLeast(-1, maxInFlight, "a number of messages in flight");
        atLeast(0, maxPriority, "a highest priority");
        if (maxPriority > MOST_PRIORITIES) {
            throw new IllegalArgumentException(
                    "a highest priority is at most " + MOST_PRIORITIES + ", not " + maxPriority);
        }
        if (orderedByKey && maxPriority > 0) {
            throw new IllegalArgumentException(
                    "a queue delivers by priority or in the order of each key, not both");
        }
    }

    /** Without an {@code orderHeader}. */
    public QueueOptions(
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
            int maxInFlight) {
        this(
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
                "");
    }

    /** With any number of messages in flight. */
    public QueueOptions(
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
            RetryDelay retryDelay) {
        this(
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
                -1);
    }

    private static void atLeast(long least, long value, String what) {
        if (value < least) {
            throw new IllegalArgumentException(what + " is " + least + " or more, not " + value);
        }
    }

    /** See {@code deliveryLimit}. */
    public QueueOptions withDeliveryLimit(int limit) {
        return with(it -> it.deliveryLimit = limit);
    }

    /** See {@code singleActiveConsumer}. */
    public QueueOptions withSingleActiveConsumer(boolean single) {
        return with(it -> it.singleActiveConsumer = single);
    }

    /** See {@code acknowledgeWithinMillis}. */
    public QueueOptions withAcknowledgeWithin(long millis) {
        return with(it -> it.acknowledgeWithinMillis = millis);
    }

    /** See {@code messageTtlMillis}. */
    public QueueOptions withMessageTtl(long millis) {
        return with(it -> it.messageTtlMillis = millis);
    }

    /** See {@code maxMessages}, {@code maxBytes} and {@code overflow}. */
    public QueueOptions withLimits(long messages, long bytes, Overflow beyond) {
        return with(
                it -> {
                    it.maxMessages = messages;
                    it.maxBytes = bytes;
                    it.overflow = beyond;
                });
    }

    /** See {@code maxPriority}. */
    public QueueOptions withMaxPriority(int highest) {
        return with(it -> it.maxPriority = highest);
    }

    /** See {@code keepsDead}. */
    public QueueOptions withKeepsDead(boolean keeps) {
        return with(it -> it.keepsDead = keeps);
    }

    /** See {@code orderedByKey}. */
    public QueueOptions withOrderedByKey(boolean ordered) {
        return with(it -> it.orderedByKey = ordered);
    }

    /** See {@code orderHeader}. */
    public QueueOptions withOrderHeader(String name) {
        return with(it -> it.orderHeader = name);
    }

    /** See {@code retryDelay}. */
    public QueueOptions withRetryDelay(RetryDelay delay) {
        return with(it -> it.retryDelay = delay);
    }

    /** See {@code maxInFlight}. */
    public QueueOptions withMaxInFlight(int messages) {
        return with(it -> it.maxInFlight = messages);
    }

    private QueueOptions with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done();
    }

    /** A copy that may still change. */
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
