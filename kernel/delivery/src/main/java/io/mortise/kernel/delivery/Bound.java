// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

/** A filter and whose it is; told apart by identity. */
public final class Bound {
    private final Subscriber subscriber;
    private final AddressFilter filter;
    private final @Nullable Subscription subscription;

    Bound(Subscriber subscriber, AddressFilter filter, @Nullable Subscription subscription) {
        this.subscriber = subscriber;
        this.filter = filter;
        this.subscription = subscription;
    }

    /** Whose it is. */
    public Subscriber subscriber() {
        return subscriber;
    }

    /** The addresses that it is for. */
    public AddressFilter filter() {
        return filter;
    }

    /** Whether it is not for what its own session publishes. */
    public boolean noLocal() {
        return subscription != null && subscription.noLocal();
    }

    /** What else a session asks for with it; null for others. */
    public @Nullable Subscription subscription() {
        return subscription;
    }
}
