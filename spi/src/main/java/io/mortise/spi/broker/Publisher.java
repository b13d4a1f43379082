// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Publishes messages for one client that has no {@link Session}. All methods must be called on the
 * event loop with which the publisher was opened. Callbacks run on that loop, never before the
 * method returns.
 *
 * <p>While the tenant is at its quota of stored bytes, messages are refused with {@code
 * QUOTA_EXCEEDED}, unless the principal is {@linkplain io.mortise.spi.security.Principal#ofBroker
 * the broker}.
 */
@ProviderType
public interface Publisher extends AutoCloseable {
    /**
     * Publishes a message. The messages of one publisher to one partition keep the order of the
     * calls.
     *
     * @param message the message. The publisher always takes ownership of its payload, even if it
     *     refuses the message. A message with the retain flag is refused, because only sessions can
     *     publish retained messages
     * @param callback called when the offset is assigned (QoS 0) or when the message is durable
     *     (QoS 1 and 2). May be null at QoS 0
     */
    void publish(Message message, @Nullable PublishCallback callback);

    /**
     * Publishes a message like {@link #publish}, but without checking the access rules for topics.
     * This is for a protocol that exposes resources other than topics and has already checked the
     * rules for those. Never use it for an address that a client chose.
     */
    void publishAuthorized(Message message, PublishCallback callback);

    /**
     * Makes this publisher accept messages at the quota of stored bytes. This is for a protocol
     * that calls {@link ClientQuota#checkStorage} when a message arrives, and must not have it
     * refused afterwards, for example because it belongs to a transaction.
     */
    void skipStorageCheck();

    /**
     * Checks the quota of delayed bytes once for several messages, such as those of a transaction.
     * That quota then refuses none of this publisher's messages until the result is closed. Close
     * it on the event loop, when their callbacks have been called.
     *
     * @throws io.mortise.spi.RefusedException with {@code QUOTA_EXCEEDED} if the tenant has reached
     *     the quota
     */
    Registration admitDelayed();

    /**
     * Returns true if the publisher can accept more messages, and false to signal backpressure. The
     * connection should then stop reading until the callback given to {@link Messages#publisher}
     * runs. Messages that the connection has already read are still accepted, within the limit that
     * {@code AdmittedClient} describes.
     */
    boolean publishable();

    /**
     * Closes the publisher, so that no further messages are published. Earlier publishes continue,
     * and their callbacks are still called.
     */
    @Override
    void close();
}
