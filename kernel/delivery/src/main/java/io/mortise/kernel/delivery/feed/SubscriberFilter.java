// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

/** An address filter and the subscriber that owns it. Instances are compared by identity. */
public final class SubscriberFilter {
    private final Subscriber subscriber;
    private final AddressFilter filter;
    private final @Nullable Subscription subscription;

    SubscriberFilter(
            Subscriber subscriber, AddressFilter filter, @Nullable Subscription subscription) {
        this.subscriber = subscriber;
        this.filter = filter;
        this.subscription = subscription;
    }

    /** Returns the subscriber that owns the filter. */
    public Subscriber subscriber() {
        return subscriber;
    }

    /** Returns the filter that selects the addresses. */
    public AddressFilter filter() {
        return filter;
    }

    /** Returns true if messages published by the subscriber's own session are excluded. */
    public boolean noLocal() {
        return subscription != null && subscription.noLocal();
    }

    /** Returns the session's subscription options, or null if the subscriber is not a session. */
    public @Nullable Subscription subscription() {
        return subscription;
    }
}
