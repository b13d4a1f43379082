// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

/**
 * A subscription of a session (MQTT 5.0, section 3.8.3.1).
 *
 * @param maximumQos the maximum quality of service: 0, 1 or 2
 * @param noLocal true to exclude the messages that the same session published
 * @param retainAsPublished true to deliver messages with the retain flag that they were published
 *     with
 * @param identifier the subscription identifier, or 0 if there is none
 * @param exclusive true to claim the filter. Until this subscription or its session ends, an
 *     exclusive subscription of another session to the same filter is refused with {@code
 *     QUOTA_EXCEEDED}. Subscriptions that are not exclusive are unaffected. The filter must not be
 *     shared
 */
public record Subscription(
        AddressFilter filter,
        int maximumQos,
        boolean noLocal,
        boolean retainAsPublished,
        RetainHandling retainHandling,
        int identifier,
        boolean exclusive) {
    /** Creates a subscription that is not exclusive. */
    public Subscription(
            AddressFilter filter,
            int maximumQos,
            boolean noLocal,
            boolean retainAsPublished,
            RetainHandling retainHandling,
            int identifier) {
        this(filter, maximumQos, noLocal, retainAsPublished, retainHandling, identifier, false);
    }

    /**
     * Determines whether retained messages are sent when a client subscribes. The ordinals are the
     * values that MQTT 5.0 defines.
     */
    public enum RetainHandling {
        SEND,
        SEND_IF_NEW,
        DO_NOT_SEND
    }
}
