// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.StoredMessage;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A message on its way to one consumer; a view that is valid only during {@link
 * QueueListener#deliver}.
 */
@ProviderType
public interface QueueDelivery {
    /** Names it to {@link QueueConsumer}: rises from one delivery of a consumer to the next. */
    long tag();

    /** Whether a consumer may have had it before. */
    boolean redelivered();

    /** How often it was delivered and came back, as far as is known. */
    int returns();

    /** Why it is dead; null to a consumer of {@link Queue#consume}. */
    @Nullable DeathReason death();

    /** The message. */
    StoredMessage stored();

    /**
     * From a {@link TopicQueue}: the index of the partition in which the message has its {@link
     * StoredMessage#offset}.
     */
    default int partition() {
        return -1; // of a message that is shown without its log
    }

    /**
     * Key, value and headers as they lie in the record, the reserved headers among them: a record
     * of Kafka's format v2 from the key's length on. Borrowed; null for a message that is shown
     * without its log.
     */
    default @Nullable ByteBuf recordFields() {
        return null;
    }

    /**
     * The same as sessions get messages: its {@link Delivery#deliveryId} is 0, its {@link
     * Delivery#qos} as published, its {@link Delivery#subscriptionIdentifiers} are empty.
     */
    Delivery message();
}
