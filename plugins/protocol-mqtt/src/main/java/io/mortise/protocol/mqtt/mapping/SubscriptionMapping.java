// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.mapping;

import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.broker.Unsubscription;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Converts MQTT subscriptions to broker subscriptions. */
public final class SubscriptionMapping {
    private static final RetainHandling[] RETAIN_HANDLING = RetainHandling.values();

    private SubscriptionMapping() {}

    /** Returns the reason code that rejects an invalid filter, or null if the filter is valid. */
    public static @Nullable ReasonCode fault(String filter) {
        return RequestedFilter.parse(filter) != null ? null : ReasonCode.TOPIC_FILTER_INVALID;
    }

    /** Returns true for a Shared Subscription, even if its filter is malformed. */
    public static boolean isShared(Subscription wish) {
        return TopicSyntax.isShared(wish.filter())
                || wish.filter().startsWith(RequestedFilter.QUEUE);
    }

    /**
     * Converts a subscription whose filter has no {@link #fault}.
     *
     * @param identifier the Subscription Identifier, or 0 if there is none
     * @param bridge true for a 3.1 or 3.1.1 bridge, which cannot request No Local and Retain As
     *     Published but relies on both
     */
    public static io.mortise.spi.broker.Subscription of(
            Subscription wish, int grantedQos, int identifier, boolean bridge) {
        RequestedFilter requested = Objects.requireNonNull(RequestedFilter.parse(wish.filter()));
        return new io.mortise.spi.broker.Subscription(
                requested.filter(),
                grantedQos,
                wish.isNoLocal() || (bridge && !isShared(wish)),
                wish.isRetainAsPublished() || bridge,
                RETAIN_HANDLING[wish.retainHandling()],
                identifier,
                requested.exclusive(),
                requested.replay());
    }

    /** Converts the filter of an UNSUBSCRIBE. Returns null if no subscription can have it. */
    public static @Nullable Unsubscription unsubscription(String text) {
        RequestedFilter requested = RequestedFilter.parse(text);
        AddressFilter asWritten =
                AddressFilter.fault(text) == null ? new AddressFilter(text) : null;
        if (requested == null) {
            return asWritten == null ? null : new Unsubscription(asWritten);
        }
        return new Unsubscription(
                requested.filter(),
                asWritten == null ? requested.filter() : asWritten,
                requested.replay() != null);
    }
}
