// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import org.jspecify.annotations.Nullable;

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
 * @param replay the point from which stored messages are delivered before new ones, instead of
 *     retained messages; null for new messages only. If a resumed session already has an equal
 *     subscription, it continues at its position. The filter must not be shared
 */
public record Subscription(
        AddressFilter filter,
        int maximumQos,
        boolean noLocal,
        boolean retainAsPublished,
        RetainHandling retainHandling,
        int identifier,
        boolean exclusive,
        @Nullable ReplayStart replay) {
    /** Creates a subscription without a replay. */
    public Subscription(
            AddressFilter filter,
            int maximumQos,
            boolean noLocal,
            boolean retainAsPublished,
            RetainHandling retainHandling,
            int identifier,
            boolean exclusive) {
        this(
                filter,
                maximumQos,
                noLocal,
                retainAsPublished,
                retainHandling,
                identifier,
                exclusive,
                null);
    }

    /** Creates a subscription that is not exclusive and has no replay. */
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
