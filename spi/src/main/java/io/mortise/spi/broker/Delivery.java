// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A message that is being delivered to one session, together with its delivery options. This is a
 * view that is valid only during {@link Receiver#deliver}.
 */
@ProviderType
public interface Delivery extends StoredMessage {
    /**
     * Returns the quality of service of this delivery, which is the lower of the published and the
     * granted QoS.
     */
    int qos();

    /** Returns the retain flag to send to the client. */
    boolean retained();

    /** Returns true if the message was sent before with the same delivery id. */
    boolean duplicate();

    /**
     * Returns the id of this delivery. For QoS 1 and 2 it is between 1 and 65535 and unique among
     * the session's in-flight deliveries. For QoS 0 it is 0.
     */
    int deliveryId();

    /**
     * Returns the identifiers of the matching subscriptions. The array is empty if none of them has
     * an identifier.
     */
    int[] subscriptionIdentifiers();
}
