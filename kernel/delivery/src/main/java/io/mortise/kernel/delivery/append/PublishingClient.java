// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

/** A publishing client, as seen by the {@code Publisher}. Confined to the client's event loop. */
public interface PublishingClient extends Security.Client {
    /**
     * Returns true if the protocol has already authorized the publish, so topic rules are not
     * checked.
     */
    default boolean authorized() {
        return false;
    }

    /**
     * Returns true if the broker has accepted the message earlier, so that no quota may refuse it.
     */
    default boolean isExemptFromQuotas() {
        return false;
    }

    /** Returns true if the quota of delayed bytes must not refuse the message. */
    default boolean isDelayAdmitted() {
        return isExemptFromQuotas();
    }

    /**
     * Returns the client id in UTF-8 if readers need to know the message's publisher, otherwise
     * null.
     */
    byte @Nullable [] origin();

    /**
     * Returns the client id, or an empty string if there is none. {@link #id} may be a placeholder.
     */
    default String clientId() {
        return id();
    }

    /** Returns the order of the client's publishes; the same object at each call. */
    PublishSequence sequence();

    /**
     * Applies backpressure: the client should not publish until {@link #resumed}. Calls are
     * counted.
     */
    void stalled();

    /** Releases the backpressure of one call to {@link #stalled}. */
    void resumed();
}
