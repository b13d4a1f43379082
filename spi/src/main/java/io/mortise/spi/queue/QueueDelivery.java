// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.StoredMessage;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A message that is being delivered to one queue consumer. This is a view that is valid only during
 * {@link QueueListener#deliver}.
 */
@ProviderType
public interface QueueDelivery {
    /**
     * Returns the tag that identifies this delivery in calls to {@link QueueConsumer}. Tags
     * increase with each delivery to a consumer.
     */
    long tag();

    /**
     * Returns the number of ready messages that the queue had when it sent this one.
     *
     * @since 1.4
     */
    long remaining();

    /** Returns true if the message may have been delivered before. */
    boolean redelivered();

    /**
     * Returns how many times the message is known to have been delivered and returned to the queue.
     */
    int returns();

    /**
     * Returns the reason why the message is dead, or null for a consumer that was attached with
     * {@link Queue#consume}.
     */
    @Nullable DeathReason death();

    /** Returns the message. */
    StoredMessage stored();

    /**
     * Returns the index of the partition to which {@link StoredMessage#offset} refers. This is
     * meaningful for deliveries from a {@link TopicQueue}.
     */
    int partition();

    /**
     * Returns the encoded key, value and headers, including the reserved headers. The bytes are
     * those of a record in Kafka's format v2, starting at the key length. The buffer is borrowed.
     * Returns null if the message is presented without its log.
     */
    @Nullable ByteBuf recordFields();

    /**
     * Returns the message in the form in which sessions receive it. Its {@link Delivery#deliveryId}
     * is 0, its {@link Delivery#qos} is the published QoS, and its {@link
     * Delivery#subscriptionIdentifiers} are empty.
     */
    Delivery message();

    /**
     * Returns true if the message is {@link #redelivered}, or a consumer has {@linkplain
     * QueueConsumer#giveBack given it back}.
     */
    boolean acquiredBefore();

    /**
     * Returns the message's {@linkplain QueueConsumer#setNote note}, which is borrowed, or null.
     */
    byte @Nullable [] note();
}
