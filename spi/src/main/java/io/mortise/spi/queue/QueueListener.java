// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.Refusal;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * The connection's side of a {@link QueueConsumer}. All methods are called on the consumer's event
 * loop, never before {@link Queue#consume} returns, and must not block.
 */
@ConsumerType
public interface QueueListener {
    /**
     * Offers a message to the consumer.
     *
     * @param delivery borrowed: valid only during this call
     * @return false if the message cannot be accepted now, for example because the connection is
     *     not writable or a shared window is full. The message then returns to the queue as if it
     *     had not been offered, and no further messages are offered until {@link
     *     QueueConsumer#resume} is called
     */
    boolean deliver(QueueDelivery delivery);

    /** Called after a series of deliveries, so that the listener can flush them. */
    default void flush() {
        // By default, deliveries are not buffered.
    }

    /** Called in response to {@link QueueConsumer#take} if no message is ready. */
    default void empty() {
        // Only listeners whose consumers call take() need this.
    }

    /**
     * Called in response to {@link QueueConsumer#take} if no message can be delivered, and a
     * partition that may hold some has been unavailable for several seconds. The consumer stays
     * open.
     */
    default void unavailable(Refusal reason) {
        empty();
    }

    /**
     * Called when a message was not acknowledged within {@link
     * QueueOptions#acknowledgeWithinMillis} and has returned to the queue. Settling its tag no
     * longer has any effect.
     */
    default void overdue(long tag) {
        // Ignored by default: the message is delivered again anyway.
    }

    /**
     * Called when the queue was deleted, the broker is stopping, or the queue refused the consumer.
     * No further messages are delivered, and no messages can be settled.
     */
    void closed(Refusal reason);
}
